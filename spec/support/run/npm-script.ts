import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { until } from '../time/until'
import { endProcess } from './processes'
import { BUILD_DEADLINE } from './run-to-end'

/** Starts `npm run` in a process group of its own, as a terminal does. It needs Unix. Take it with `await using`. */
export function npmRun(args: readonly string[], env: Record<string, string> = {}) {
  const npm = spawn('npm', ['run', '--silent', ...args], {
    cwd: join(__dirname, '../../..'),
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  })
  const pid = Number(npm.pid)
  let output = ''
  for (const stream of [npm.stdout, npm.stderr]) stream.on('data', (text) => (output += String(text)))
  const closed = once(npm, 'close')
  let hasEnded = false
  npm.on('close', () => (hasEnded = true))
  return {
    async printed(text: RegExp): Promise<string> {
      await until(`it prints ${String(text)}`, () => hasEnded || text.test(output), BUILD_DEADLINE)
      const [found] = text.exec(output) ?? []
      if (found !== undefined) return found
      const status = String(npm.exitCode ?? npm.signalCode)
      throw new Error(`npm has ended with ${status} before it printed ${String(text)}:\n${output}`)
    },
    /** Ctrl-C signals the whole group, and other programs signal only npm. Gives npm's exit status. */
    async stop(how: 'Ctrl-C' | 'SIGINT' | 'SIGTERM'): Promise<number | null> {
      if (how === 'Ctrl-C') process.kill(-pid, 'SIGINT')
      else npm.kill(how)
      await closed
      return npm.exitCode
    },
    async [Symbol.asyncDispose]() {
      endProcess(-pid)
      await closed
    },
  }
}
