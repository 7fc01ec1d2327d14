import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { realTimeout } from '../real-timeout'
import { startWatchdog } from './watchdog'

/** Far more than the 8 KiB that an agent keeps, but a script that prints without an end cannot fill the memory. */
const MAX_OUTPUT_BYTES = 1024 * 1024

/**
 * An agent gives a script one pipe for stdin, and one for both stdout and stderr. Node would give it sockets, and then
 * it could not open `/dev/stdin` or `/dev/stderr`. So a shell makes the pipes, and reports the exit status on its own
 * stderr. Like an agent, it also waits for background processes that keep the output open.
 *
 * The shell first waits for an empty line, so that the script never runs without its watchdog.
 */
const WITH_PIPES = `exec 3>&2 2>/dev/null
(read -r line) || exit
command -p cat | { (exec /bin/sh -c "$1" 2>&1 3>&-); echo $? >&3; } | command -p cat`

export interface ShellRun {
  command: string
  stdin: Buffer
  env: NodeJS.ProcessEnv
  cwd: string
  timeout: number
}

export interface ShellOutcome {
  output: Buffer
  /** `undefined` if the command was killed before it had ended. */
  exitStatus: number | undefined
  timedOut: boolean
}

/** Runs a command as an agent does. Kills it and its processes after `timeout` ms, or if this process ends first. */
export async function runInShell({ command, stdin, env, cwd, timeout }: ShellRun): Promise<ShellOutcome> {
  // `detached` gives the processes a session and a group of their own, which both have the shell's pid as their id.
  const shell = spawn('/bin/sh', ['-c', WITH_PIPES, 'sh', command], { env, cwd, detached: true })
  await once(shell, 'spawn')
  const pid = Number(shell.pid)
  const watchdog = await startWatchdog(pid).catch((error: unknown) => {
    shell.kill('SIGKILL')
    throw error
  })
  let output = Buffer.alloc(0)
  let status = ''
  let timedOut = false
  shell.stdout.on(
    'data',
    (chunk: Buffer) => (output = Buffer.concat([output, chunk]).subarray(-MAX_OUTPUT_BYTES)),
  )
  shell.stderr.on('data', (chunk: Buffer) => (status += String(chunk)))
  shell.stdin.on('error', () => undefined) // A script does not have to read its stdin.
  shell.stdin.write('\n')
  shell.stdin.end(stdin)
  const cancel = realTimeout(timeout, () => {
    if (shell.exitCode !== null || shell.signalCode !== null) return
    timedOut = true
    process.kill(-pid, 'SIGKILL')
  })
  await once(shell, 'close').finally(() => {
    cancel()
    return timedOut ? watchdog.killSession() : watchdog.cancel()
  })
  return { output, exitStatus: status === '' ? undefined : Number(status), timedOut }
}
