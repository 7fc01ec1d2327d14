import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { AsyncJobOptions } from 'serfx/jobs'
import { ended, JobFolder, runs, startAndWait } from '../support/run/job-folder'
import { buildEntry, elsewhere, FIXTURES } from '../support/run/jobs-entry'
import { needs } from '../support/run/needs'
import { until } from '../support/time/until'

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

/** The processes that `call` starts let the job begin its step between their list of processes and their SIGKILL. */
const withRace = <T>(call: () => T): T => folder.withPreload(join(FIXTURES, 'step-before-sigkill.cjs'), call)

const WAIT = ': >ready; until [ -e go ]; do sleep 0.05; done'
const STEP = `sh -c ': >begun; exec sleep 300'`

needs('linux').describe.each([
  ['begins under timeout', `${WAIT}; timeout 1h ${STEP} & wait`],
  ['begins under set -m', `${WAIT}; set -m; ${STEP} & wait`],
  ['was listed, and then makes a session of its own', `(${WAIT}; exec setsid ${STEP}) & wait`],
])('a step that %s just before the SIGKILL', (_what, script) => {
  const optionsWith = (more: Partial<AsyncJobOptions> = {}) =>
    folder.options({
      command: ['bash', '-c', `trap '' TERM; ${script}`],
      cwd: folder.path,
      forceKillAfterDelay: 10,
      ...more,
    })

  async function expectNoSurvivor(): Promise<void> {
    expect(await ended(folder.job(optionsWith()))).toMatchObject({ status: 'finished', signal: 'SIGKILL' })
    expect(existsSync(folder.at('begun'))).toBe(true)
    await folder.noProcessLeft()
  }

  it('does not survive kill', async () => {
    startAndWait(folder.job(optionsWith()))
    await until('the job is ready', () => existsSync(folder.at('ready')))
    const { file } = buildEntry(folder.path)
    expect(withRace(() => elsewhere(file, optionsWith(), 'kill'))).toEqual(['success'])
    await expectNoSurvivor()
  })

  it('does not survive stop', async () => {
    const job = folder.job(optionsWith())
    withRace(() => startAndWait(job))
    await runs(job)
    await until('the job is ready', () => existsSync(folder.at('ready')))
    expect(job.stop()).toBe('success')
    await expectNoSurvivor()
  })

  it('does not survive the timeout', async () => {
    withRace(() => startAndWait(folder.job(optionsWith({ timeout: 500 }))))
    await expectNoSurvivor()
  })
})
