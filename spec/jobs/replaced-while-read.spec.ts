import { writeFileSync } from 'node:fs'
import type * as Fs from 'node:fs'
import type { AsyncJob } from 'serfx/jobs'
import { JobFolder, runs, startAndWait } from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { isAlive } from '../support/run/processes'
import { blocked } from '../support/time/blocked'

const { it } = needs('unix')
const fs = jest.requireActual<typeof Fs>('node:fs')

afterEach(() => jest.restoreAllMocks())

/** Calls `meanwhile` once, right after the next read of this file. */
function holdUpReader(file: string, meanwhile: () => void): void {
  const { readFileSync } = fs
  const spy = jest.spyOn(fs, 'readFileSync').mockImplementation((path, options) => {
    const text = readFileSync(path, options)
    if (path === file) {
      spy.mockRestore()
      meanwhile()
    }
    return text
  })
}

const reaches = (job: AsyncJob, status: string): void => blocked(status, () => job.state().status === status)

it('a job that ends and starts again while its state is read has the state of the new run', async () => {
  await using folder = new JobFolder()
  const job = folder.job({ command: ['sleep', '300'] })
  startAndWait(job)
  const first = await runs(job)
  holdUpReader(folder.at('state.json'), () => {
    job.kill()
    reaches(job, 'finished')
    blocked('the end of the supervisor', () => !isAlive(first.ppid))
    job.reap()
    startAndWait(job)
    reaches(job, 'running')
  })
  const state = job.state()
  expect(state).toEqual(await runs(job))
  expect(state.pid).not.toBe(first.pid)
})

it.each([
  ['the pid of their supervisor, because an older version writes no id', { ppid: 0 }, { ppid: 1 }],
  ['their id, because their supervisors have the same pid', { ppid: 1, id: 'a' }, { ppid: 1, id: 'b' }],
])('two runs are told apart by %s', async (_name, first, second) => {
  await using folder = new JobFolder()
  const file = folder.at('state.json')
  const time = Math.floor(Date.now() / 1000)
  const write = (run: object) =>
    writeFileSync(file, JSON.stringify({ status: 'running', started: time, time, ...run }))
  write({ ...first, pid: 0 }) // The pids 0 and 1 never count as processes of a job.
  holdUpReader(file, () => write({ ...second, pid: process.pid }))
  expect(folder.job({ command: 'true' }).state()).toMatchObject({ status: 'running', pid: process.pid })
})
