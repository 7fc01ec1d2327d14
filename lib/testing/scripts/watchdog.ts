import { spawn } from 'node:child_process'
import { once } from 'node:events'

/**
 * Waits for the end of its stdin, then kills the process group and the session `$1`. A program under `timeout` has a
 * group of its own, but stays in the session. Only Linux shows sessions, in /proc/PID/stat:
 * "PID (NAME) STATE PARENT GROUP SESSION ...", as in proc(5). The search is repeated, because a process may start
 * another one just before it is killed.
 */
const KILL_AT_END_OF_STDIN = `session=$1
read -r line
kill -s KILL -- "-$session"
for attempt in 1 2 3 4 5; do
  found=
  for folder in /proc/[0-9]*; do
    read -r line <"$folder/stat" || continue
    set -- \${line##*) }
    [ "$4" = "$session" ] && [ "$1" != Z ] && kill -s KILL "\${folder#/proc/}" && found=yes
  done
  [ "$found" ] || exit
done`

/** Both methods resolve when the watchdog has ended. */
export interface Watchdog {
  killSession(): Promise<unknown>
  cancel(): Promise<unknown>
}

/**
 * Starts a process that kills a session when this process ends. Listeners could not do that: a listener for SIGINT
 * changes what Ctrl-C does, and none is called when a test runner kills its worker.
 */
export async function startWatchdog(session: number): Promise<Watchdog> {
  // `detached` keeps Ctrl-C from reaching it.
  const watchdog = spawn('/bin/sh', ['-c', KILL_AT_END_OF_STDIN, 'sh', String(session)], {
    detached: true,
    env: {},
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  await once(watchdog, 'spawn')
  const ended = once(watchdog, 'exit')
  return {
    killSession() {
      watchdog.stdin.destroy()
      return ended
    },
    cancel() {
      watchdog.kill('SIGKILL')
      return ended
    },
  }
}
