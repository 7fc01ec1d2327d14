import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { realTimeout } from '../real-timeout'
import { collectOutput, type ShellOutcome, type ShellRun } from './shell-run'
import { startWatchdog } from './watchdog'

/**
 * An agent gives a script one pipe for stdin, and one for both stdout and stderr. Node would give it sockets, and then
 * it could not open `/dev/stdin` or `/dev/stderr`. So a shell makes the pipes, and reports the exit status on its own
 * stderr. Like an agent, it also waits for background processes that keep the output open.
 *
 * The shell first waits for an empty line, so that the script never runs without its watchdog.
 *
 * The redirections have an `exec` of their own because of bash 3.2, the `sh` of macOS. With `exec COMMAND 3>&-`, it
 * keeps a copy of the descriptor, which a background process would inherit and hold open.
 */
const WITH_PIPES = `exec 3>&2 2>/dev/null
(read -r line) || exit
command -p cat | { (exec 2>&1 3>&-; exec /bin/sh -c "$1"); echo $? >&3; } | command -p cat`

/** Runs a command as an agent does on Unix. Kills its processes after `timeout` ms, or if this process ends first. */
export async function runInShell({ command, stdin, env, cwd, timeout }: ShellRun): Promise<ShellOutcome> {
  // `detached` gives the processes a session and a group of their own, which both have the shell's pid as their id.
  const shell = spawn('/bin/sh', ['-c', WITH_PIPES, 'sh', command], { env, cwd, detached: true })
  await once(shell, 'spawn')
  const pid = Number(shell.pid)
  const watchdog = await startWatchdog(pid).catch((error: unknown) => {
    shell.kill('SIGKILL')
    throw error
  })
  const output = collectOutput(shell.stdout)
  let status = ''
  let timedOut = false
  shell.stderr.on('data', (chunk: Buffer) => (status += String(chunk)))
  shell.stdin.on('error', () => undefined) // A script does not have to read its stdin.
  shell.stdin.write('\n')
  shell.stdin.end(stdin)
  const cancel = realTimeout(timeout, () => {
    if (shell.exitCode !== null || shell.signalCode !== null) return
    timedOut = true
    killGroup(pid)
  })
  await once(shell, 'close').finally(() => {
    cancel()
    return timedOut ? watchdog.killSession() : watchdog.cancel()
  })
  return { output: output(), exitStatus: status === '' ? undefined : Number(status), timedOut }
}

function killGroup(group: number): void {
  try {
    process.kill(-group, 'SIGKILL')
  } catch {
    // Its processes have just ended. macOS answers EPERM for a group of zombies.
  }
}
