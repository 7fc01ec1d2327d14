import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { AsyncJobOptions } from 'serfx/jobs'
import { ended, JobFolder, runs, startAndWait } from '../support/run/job-folder'
import { buildEntry, elsewhere, FIXTURES } from '../support/run/jobs-entry'
import { needs } from '../support/run/needs'
import { endProcess, isAlive } from '../support/run/processes'
import { until } from '../support/time/until'

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

const withRace = <T>(call: () => T): T => folder.withPreload(join(FIXTURES, 'children-first.cjs'), call)

const STEP = ': >ready; exec sleep 300'

needs('linux').describe.each([
  ['under timeout', 'timeout 1h sh step; : >next', STEP],
  ['under set -m', 'set -m; sh step; : >next', STEP],
  ['of an inner script', `timeout 2h sh -c 'timeout 1h sh step; : >next'; : >next`, STEP],
  [
    'of an inner script, which has left an orphan',
    `timeout 2h sh -c 'timeout 1h sh step; : >next'; : >next`,
    `(sleep 300 &); ${STEP}`,
  ],
])('during a step %s, no further step runs after', (_what, script, step) => {
  beforeEach(() => writeFileSync(folder.at('step'), step))

  const optionsWith = (more: Partial<AsyncJobOptions> = {}) =>
    folder.options({ command: ['bash', '-c', script], cwd: folder.path, ...more })

  async function startStep() {
    const job = folder.job(optionsWith())
    withRace(() => startAndWait(job))
    await until('the step runs', () => existsSync(folder.at('ready')))
    return runs(job)
  }

  function send(word: string): void {
    const { file } = buildEntry(folder.path)
    expect(withRace(() => elsewhere(file, optionsWith(), word))).toEqual(['success'])
  }

  async function expectEnd(state: object): Promise<void> {
    expect(await ended(folder.job(optionsWith()))).toMatchObject(state)
    await folder.noProcessLeft()
    expect(existsSync(folder.at('next'))).toBe(false)
  }

  it.each([
    ['stop', 'SIGTERM'],
    ['kill', 'SIGKILL'],
  ])('%s', async (word, signal) => {
    await startStep()
    send(word)
    await expectEnd({ status: 'finished', signal })
  })

  it('the timeout', async () => {
    withRace(() => startAndWait(folder.job(optionsWith({ timeout: 1 }))))
    await expectEnd({ status: 'finished', signal: 'SIGTERM', timedOut: true })
  })

  it('a stop without the supervisor', async () => {
    const { ppid } = await startStep()
    endProcess(ppid)
    await until('the supervisor is gone', () => !isAlive(ppid))
    send('stop')
    await expectEnd({ status: 'lost' })
  })
})

needs('linux').it(
  'no further step runs at the SIGKILL for a script that has outlived the command',
  async () => {
    writeFileSync(folder.at('step'), `trap '' TERM; (sleep 300 &); ${STEP}`)
    writeFileSync(folder.at('work'), `trap '' TERM; : >ignores-SIGTERM; timeout 1h sh step; : >next`)
    const job = folder.job({ command: 'sh work && echo done', cwd: folder.path, forceKillAfterDelay: 100 })
    withRace(() => startAndWait(job))
    await until('the step runs', () => existsSync(folder.at('ready')))
    expect(job.stop()).toBe('success')
    expect(await ended(job)).toMatchObject({ status: 'finished', signal: 'SIGTERM' })
    expect(existsSync(folder.at('next'))).toBe(false)
  },
)
