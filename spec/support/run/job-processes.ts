/** Finds the living processes of the jobs in a folder, supervisors included. */
import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { readRecord } from '../../../lib/jobs/state-file'
import { environmentOf, processStatus } from './processes'
import { listProcesses } from './ps'

export type FindProcesses = () => { pid: number; name: string | undefined }[]

export function processFinder(folder: string): FindProcesses {
  if (process.platform === 'win32') return () => [] // It has no jobs.
  return process.platform === 'linux' ? byEnvironment(folder) : byStateFiles(folder)
}

/** A command has the folder in a variable. A supervisor has it among the options of its job. */
function byEnvironment(folder: string): FindProcesses {
  const isMarked = (entry: string) => entry.startsWith('SERFX_') && entry.includes(folder)
  return () =>
    readdirSync('/proc')
      .map(Number)
      .filter((pid) => pid > 0 && pid !== process.pid && environmentOf(pid).some(isMarked))
      .map((pid) => ({ pid, name: processStatus(pid)?.['Name'] }))
}

/**
 * macOS does not show the environment of every process. So this takes the process groups that the state files name, the
 * supervisors that this process has started, and the descendants of both. It remembers their groups, because a state
 * file or a parent may be gone at the next call.
 */
function byStateFiles(folder: string): FindProcesses {
  const began = Math.floor(Date.now() / 1000)
  const groups = new Set<number>()
  return () => {
    for (const file of readdirSync(folder)) {
      const { state, identity } = readRecord(join(folder, file))
      // The pids in a state file that a spec has written or copied belong to other programs.
      if (identity === undefined || (state.started ?? 0) < began) continue
      for (const pid of [state.pid, state.ppid]) if (pid !== undefined) groups.add(pid)
    }
    const all = listProcesses()
    const found = all.filter(
      ({ group, parent, command }) =>
        groups.has(group) || (parent === process.pid && SUPERVISOR.test(command)),
    )
    // The loop also visits the processes that it adds.
    for (const { pid, group } of found) {
      groups.add(group)
      found.push(...all.filter((one) => one.parent === pid && !found.includes(one)))
    }
    return found.map(({ pid, command }) => ({ pid, name: basename(command.split(' ')[0] ?? '') }))
  }
}

/** A supervisor's program until it has set its title, and that title. */
const SUPERVISOR = /SERFX_SUPERVISOR_|^serfx job /
