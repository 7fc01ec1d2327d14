/** Mistakes that only cause a warning, because programs that make them still run their jobs. */
import { shown } from '../support/arguments'
import { warnOnce } from '../support/warning'

/** Warns of the words that `child_process` takes for `stdio`, except `pipe`, which can be the path of a named pipe. */
export function warnOfStdioWord(path: string, option: string): void {
  if (!['inherit', 'ignore'].includes(path)) return
  const advice = 'Give the path of a log file, or leave the option out to discard the output'
  warnOnce(`AsyncJob: ${option} is a path, so the job writes to a file named ${shown(path)}. ${advice}.`)
}
