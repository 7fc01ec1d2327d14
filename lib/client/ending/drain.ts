import type { Observable } from 'rxjs'
import { checkMilliseconds, withDefaults } from '../../support/arguments'

/** The type of `drain`. */
export interface DrainCommand {
  (options: { timeout?: number | undefined }): Observable<void>
  (): Observable<void>
}

/**
 * The option `timeout` of `drain`, in ms; 0 is no limit. Two arguments are ignored, because `switchMap(client.drain)`
 * passes a value and its index instead of options.
 */
export function drainTimeout(given: readonly unknown[]): number {
  const [options = {}] = given.length === 1 ? given : []
  const { timeout } = withDefaults(options as { timeout?: number }, { timeout: 0 }, 'the options of drain')
  return checkMilliseconds(timeout, 0, 'the option timeout')
}
