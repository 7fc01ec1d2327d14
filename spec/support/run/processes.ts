import { readdirSync, readFileSync } from 'node:fs'
import { blocked } from '../time/blocked'
import { until } from '../time/until'
import { listProcesses } from './ps'

/** An environment for a program that must not see the variables of an agent. */
export function withoutSerf(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith('SERF_')))
}

export function endProcess(pid: number, signal: NodeJS.Signals = 'SIGKILL'): void {
  try {
    process.kill(pid, signal)
  } catch {
    // It has ended by itself.
  }
}

/** Stops a process, and waits until each of its threads has stopped: on a busy machine they run on for a while. */
export async function stopProcess(pid: number): Promise<void> {
  process.kill(pid, 'SIGSTOP')
  await until(`process ${pid} has stopped`, () => isStopped(pid))
}

function isStopped(pid: number): boolean {
  if (process.platform !== 'linux') return listProcesses().some((one) => one.pid === pid && one.state === 'T')
  const threads = `/proc/${pid}/task`
  return readdirSync(threads).every(
    (thread) => readStatus(`${threads}/${thread}`)?.['State']?.startsWith('T') !== false,
  )
}

/** The fields of /proc/PID/status: `State`, `PPid`, `SigIgn`, ... `undefined` if the process is gone. */
export function processStatus(pid: number): Record<string, string> | undefined {
  return readStatus(`/proc/${pid}`)
}

export function isAlive(pid: number): boolean {
  if (process.platform === 'win32') return exists(pid) // Windows has no zombies.
  if (process.platform !== 'linux') return listProcesses().some((one) => one.pid === pid)
  const status = processStatus(pid)
  return status !== undefined && !status['State']?.startsWith('Z')
}

function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

/**
 * The entries `NAME=VALUE` of a process, none if it has ended. In the middle of an exec it has memory, but neither
 * environment nor arguments, for a while on a busy machine: this waits for its program.
 */
export function environmentOf(pid: number): string[] {
  const read = (file: string) => {
    try {
      return readFileSync(`/proc/${pid}/${file}`, 'utf8')
    } catch {
      return '' // It has ended, or is of another user.
    }
  }
  let environment = ''
  const isKnown = () => (environment = read('environ')) !== '' || read('cmdline') !== ''
  blocked(`process ${pid} begins its program`, () => isKnown() || !processStatus(pid)?.['VmSize'])
  return (environment || read('environ')).split('\0')
}

function readStatus(folder: string): Record<string, string> | undefined {
  try {
    const lines = readFileSync(`${folder}/status`, 'utf8').trim().split('\n')
    return Object.fromEntries(
      lines.map((line) => line.split(':\t').map((part) => part.trim())) as [string, string][],
    )
  } catch {
    return undefined
  }
}
