import type { Observable } from 'rxjs'
import { checkMilliseconds, isPlainObject, withDefaults } from '../../support/arguments'

/** The type of `drain`. */
export interface DrainCommand {
  (options: { timeout?: number | undefined }): Observable<void>
  (): Observable<void>
}

/**
 * The option `timeout` of `drain`, in ms; 0 is no limit. As a callback, `drain` gets other things than options: a value
 * and its index from `switchMap`, or an event, an error or an array from a listener or a promise. These are ignored.
 */
export function drainTimeout(given: readonly unknown[]): number {
  const [first, ...more] = given
  const isObject = typeof first === 'object' && first !== null
  // A wrapper that passes on its own parameters adds `undefined` after the options.
  const isOptions =
    isObject && 'timeout' in first
      ? more.every((each) => each === undefined)
      : more.length === 0 && (!isObject || isPlainObject(first))
  const [options = {}] = isOptions ? given : []
  const { timeout } = withDefaults(options as { timeout?: number }, { timeout: 0 }, 'the options of drain')
  return checkMilliseconds(timeout, 0, 'the option timeout')
}
