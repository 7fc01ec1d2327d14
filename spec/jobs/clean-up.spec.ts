import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { AsyncJob } from 'serfx/jobs'
import { AN_HOUR, ended, JobFolder, startAndWait } from '../support/run/job-folder'
import { FIXTURES } from '../support/run/jobs-entry'
import { needs } from '../support/run/needs'
import { isAlive } from '../support/run/processes'
import { until } from '../support/time/until'

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

const WORK = `trap 'exec sh clean-up $(cat steps)' TERM; : >ready; while :; do sleep 0.05; done`

/** Each step starts the next one in the background, and exits. Step 0 is the last, and hangs. */
const CLEAN_UP = `
  echo $$ >pid-$1; : >begun-$1
  [ $1 -gt 0 ] || exec sleep 300
  until [ -e go-$1 ]; do sleep 0.05; done
  sh clean-up $(($1 - 1)) &`

needs('linux').it.each([
  ['a clean-up', 1],
  ["a clean-up's helper", 2],
  ["a helper's helper", 3],
])(
  'a process that %s starts just before it exits is killed before the job is finished',
  async (_who, steps) => {
    writeFileSync(folder.at('work'), WORK)
    writeFileSync(folder.at('clean-up'), CLEAN_UP)
    writeFileSync(folder.at('steps'), String(steps))
    const job = folder.job({ command: 'sh work && echo done', cwd: folder.path, forceKillAfterDelay: 300 })
    folder.withPreload(join(FIXTURES, 'hand-over-during-list.cjs'), () => startAndWait(job))
    await until('the trap is set', () => existsSync(folder.at('ready')))
    expect(job.stop()).toBe('success')
    await until('the last step runs', () => existsSync(folder.at('begun-0')))
    folder.releaseTimers(job)
    expect(await ended(job)).toMatchObject({ status: 'finished', signal: 'SIGTERM' })
    expect(isAlive(Number(folder.read('pid-0')))).toBe(false)
  },
)

needs('unix').describe('a command that ends politely at SIGTERM', () => {
  async function stateAfter(status: number, end: (job: AsyncJob) => unknown, timeout = 0) {
    const command = `trap 'exit ${status}' TERM; : >ready; while :; do sleep 0.05; done`
    const job = folder.job({ command, cwd: folder.path, timeout, forceKillAfterDelay: AN_HOUR })
    folder.withPreload(join(FIXTURES, 'held-timers.cjs'), () => startAndWait(job))
    await until('the trap is set', () => existsSync(folder.at('ready')))
    end(job)
    const { exitstatus, signal, timedOut } = await ended(job)
    return { exitstatus, signal, timedOut }
  }

  it('is no success after stop', async () => {
    expect(await stateAfter(0, (job) => job.stop())).toEqual({ signal: 'SIGTERM' })
  })

  it('is no success after its timeout', async () => {
    expect(await stateAfter(0, (job) => folder.releaseTimers(job), 100)).toEqual({
      signal: 'SIGTERM',
      timedOut: true,
    })
  })

  it('keeps any other status', async () => {
    expect(await stateAfter(3, (job) => job.stop())).toEqual({ exitstatus: 3 })
  })

  it('keeps status 0 after a SIGTERM from elsewhere', async () => {
    expect(await stateAfter(0, (job) => job.kill('SIGTERM'))).toEqual({ exitstatus: 0 })
  })
})
