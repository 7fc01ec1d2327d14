// Runs the steps of `npm test`, `test:rest` and `test:all`, and stops them at Ctrl-C and SIGTERM.
import { spawnSync } from 'node:child_process'
import { constants } from 'node:os'
import { spawn } from 'cross-spawn'

/** @typedef {[program: string, ...args: string[]]} Step */

/** @type {Map<import('node:child_process').ChildProcess, Promise<unknown>>} Each running step, and its end. */
const running = new Map()
/** @type {string[]} */
const failed = []
let isStopping = false

/** The command lines of the steps that have failed so far, without those that {@link stopSteps} has ended. */
export const failedSteps = () => [...failed]

/**
 * Runs the steps one after another until one fails, and returns whether all have passed.
 * @param {Step[]} steps
 * @param {(text: string) => void} [print] Gets their output. By default, they write to the terminal themselves.
 */
export async function runSteps(steps, print) {
  for (const step of steps) if (isStopping || !(await runStep(step, print))) return false
  return true
}

/**
 * @param {Step} step
 * @param {(text: string) => void} [print]
 */
async function runStep([program, ...args], print) {
  const say = print ?? ((text) => process.stdout.write(text))
  const commandLine = [program, ...args].join(' ')
  say(`\n== ${commandLine}\n`)
  const child = spawn(program, args, { stdio: print ? ['ignore', 'pipe', 'pipe'] : 'inherit' })
  for (const output of [child.stdout, child.stderr]) output?.setEncoding('utf8').on('data', say)
  child.on('error', ({ message }) => say(`${message}\n`))
  const closed = new Promise((resolve) => child.once('close', resolve))
  running.set(child, closed)
  const status = await closed
  running.delete(child)
  if (status !== 0 && !isStopping) failed.push(commandLine)
  return status === 0
}

/**
 * Ends the running steps with all their processes, and then this process.
 * @param {'SIGINT' | 'SIGTERM'} signal
 */
export async function stopSteps(signal) {
  if (isStopping) return // npm passes on a Ctrl-C that has also come from the terminal.
  isStopping = true
  // On Windows, Ctrl-C reaches every process of the console, and there is no SIGTERM.
  if (process.platform !== 'win32') {
    for (const pid of withDescendants([...running.keys()].flatMap(({ pid }) => pid ?? []))) {
      try {
        process.kill(pid, signal)
      } catch {
        // It has just ended.
      }
    }
  }
  await Promise.all(running.values())
  process.exit(128 + constants.signals[signal])
}

/**
 * A signal to the steps alone would leave their tools, workers and agents running.
 * @param {number[]} pids
 */
function withDescendants(pids) {
  const { stdout } = spawnSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid='], { encoding: 'utf8' })
  const all = Array.from((stdout ?? '').matchAll(/(\d+) +(\d+)/g), ([, pid, parent]) =>
    [pid, parent].map(Number),
  )
  const found = new Set(pids)
  // The loop also visits the processes that it adds.
  for (const known of found) for (const [pid, parent] of all) if (pid && parent === known) found.add(pid)
  return found
}
