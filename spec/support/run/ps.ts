import { execFileSync } from 'node:child_process'

export interface ListedProcess {
  pid: number
  parent: number
  group: number
  /** `T` if it is stopped. */
  state: string
  command: string
}

/** All processes that have not ended, for macOS, which has no /proc. */
export function listProcesses(): ListedProcess[] {
  const columns = ['pid=', 'ppid=', 'pgid=', 'state=', 'command='].flatMap((column) => ['-o', column])
  const listing = execFileSync('ps', ['-A', '-ww', ...columns], { encoding: 'utf8', maxBuffer: Infinity })
  return Array.from(
    listing.matchAll(/^ *(\d+) +(\d+) +(\d+) +(\S)\S* +(.*)$/gm),
    ([, pid, parent, group, state = '', command = '']) => ({
      pid: Number(pid),
      parent: Number(parent),
      group: Number(group),
      state,
      command,
    }),
  ).filter(({ state }) => state !== 'Z')
}
