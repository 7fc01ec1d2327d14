/** The warnings of commands that were not sent. docs/internals/edge-cases.md lists the four cases. */
import { warnAtExit } from '../warning'

/** What never-subscribed.ts and unsent-changes.ts record for the exit. */
export interface UnsentCommands {
  /** The method of the latest command. */
  created?: string
  /** Whether any command has been subscribed. */
  subscribed?: true
  /** For each method, how many calls must be subscribed before the process exits. */
  readonly expected: Map<string, number>
  /** The changes that have been subscribed, and not written yet, as the wire names them. */
  readonly unwritten: Set<string>
}

/** @param status The exit status of the process. */
export function warnOfUnsent(
  { created, subscribed, expected, unwritten }: UnsentCommands,
  status: number,
): void {
  for (const [method, count] of expected) if (count > 0) warnAtExit(neverSubscribed(method))
  if (status !== 0) return
  if (created && !subscribed) warnAtExit(neverSubscribed(created))
  for (const command of unwritten) warnAtExit(notWritten(methodOf(command)))
}

/** The method that sends a command: `forceLeave` for `force-leave`. */
export const methodOf = (command: string): string =>
  command.replace(/-\w/, (end) => end.slice(1).toUpperCase())

const awaited = (method: string): string =>
  `await firstValueFrom(${method}(…)), with firstValueFrom from rxjs`

export const notWritten = (method: string): string =>
  `${method}() was not sent, because the process has exited first. Write ${awaited(method)}.`

export function neverSubscribed(name: string): string {
  const problem = 'has done nothing, because nobody has subscribed to it'
  if (name.endsWith('$')) return `${name} ${problem}: end its pipeline with .subscribe().`
  return (
    `${name}() ${problem}. It returns an Observable, not a promise. To wait for it, write ${awaited(name)}. ` +
    `To let it run in the background, write ${name}(…).subscribe().`
  )
}
