import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { JobFolder, runs } from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { packedFolder } from '../support/run/packed'
import { endProcess, isAlive } from '../support/run/processes'
import { until } from '../support/time/until'

/** It ignores signals, and two of its three `sleep`s are in other process groups. */
const HANGS = `trap '' INT TERM HUP; sleep 600 & timeout 600 sleep 600 & timeout 600 timeout 600 sleep 600`
const run = (command: string) => `require('serfx/testing')
  .runHandler(${JSON.stringify(command)}, { type: 'query', name: 'hang' }, { timeout: 600_000 })`
const whenAsked = (code: string) => `process.stdin.once('data', () => ${code})`

// The folder finds all processes that have its variable.
let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

/** Starts a program in its own process group, as a terminal does. */
function startTest(program: string, variables = {}) {
  const env = { ...process.env, ...folder.environment, ...variables }
  const test = spawn(process.execPath, ['-e', program], { cwd: packedFolder(), env, detached: true })
  return { pid: Number(test.pid), stdin: test.stdin, exit: once(test, 'exit') }
}

needs('linux').describe('a script of runHandler is killed with all its processes', () => {
  it.each(['SIGINT', 'SIGTERM', 'SIGKILL'] as const)('when %s ends the test as usual', async (signal) => {
    const test = startTest(run(HANGS))
    await folder.sleeping(3)
    endProcess(-test.pid, signal)
    expect(await test.exit).toEqual([null, signal])
    await folder.noProcessLeft()
  })

  it('when the test calls process.exit', async () => {
    const test = startTest(`${run(HANGS)}; ${whenAsked('process.exit(3)')}`)
    await folder.sleeping(3)
    test.stdin.write('now')
    expect(await test.exit).toEqual([3, null])
    await folder.noProcessLeft()
  })

  it('when a test runner ends the thread of the test, and goes on', async () => {
    const worker = `new (require('node:worker_threads').Worker)(${JSON.stringify(run(HANGS))}, { eval: true })`
    const runner = startTest(`const worker = ${worker}; ${whenAsked('worker.terminate()')}`)
    await folder.sleeping(3)
    runner.stdin.write('now')
    await until('only the runner is left', () => folder.processes().length === 1)
    expect(folder.processes()).toEqual([runner.pid])
  })
})

needs('unix').it(
  'a script of runHandler is killed with its process group when the test is killed',
  async () => {
    const test = startTest(run('cd "$SERFX_SPEC"; sleep 600 & echo $! >draft; mv draft pid; wait'))
    const pid = await until(
      'its child runs',
      () => existsSync(folder.at('pid')) && Number(folder.read('pid')),
    )
    endProcess(-test.pid)
    await until('the child has ended', () => !isAlive(Number(pid)))
  },
)

needs('linux').it(
  'a job that the script has started outlives the test, as it outlives an agent',
  async () => {
    const options = folder.options({ command: ['sleep', '600'] })
    const start = `new (require('serfx/jobs').AsyncJob)(${JSON.stringify(options)}).start()`
    const test = startTest(run(`"$NODE" -e "$START"; ${HANGS}`), { NODE: process.execPath, START: start })
    await folder.sleeping(4)
    await runs(folder.job(options))
    endProcess(-test.pid, 'SIGINT')
    await until('only the job and its supervisor are left', () => folder.processes().length === 2)
    expect(folder.job(options).state().status).toBe('running')
  },
)
