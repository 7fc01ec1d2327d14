/** Mistakes that only cause a warning, because programs that make them still run their jobs. */
import { shown } from '../support/arguments'
import { warnOnce } from '../support/warning'

/** Warns of an argument to a method that takes none, unless the method seems to have been called as a callback. */
export function warnOfArgument(args: readonly unknown[], message: string): void {
  // RxJS's operators and `process.on(signal)` pass two arguments. `respond` passes an event, and `timer` passes 0.
  const [first] = args
  const isCallback = args.length > 1 || !first || (typeof first === 'object' && 'type' in first)
  if (!isCallback) warnOnce(message)
}

/** Warns of the words that `child_process` takes for `stdio`. */
export function warnOfStdioWord(path: string, option: string): void {
  if (!['inherit', 'pipe', 'ignore'].includes(path)) return
  const advice = 'Give the path of a log file, or leave the option out to discard the output'
  warnOnce(`AsyncJob: ${option} is a path, so the job writes to a file named ${shown(path)}. ${advice}.`)
}
