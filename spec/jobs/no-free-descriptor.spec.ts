import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { resolve } from 'node:path'
import type { AsyncJob } from 'serfx/jobs'
import { observe, type Recording } from '../support/observe/recording'
import { ended, JobFolder, runs, startAndWait } from '../support/run/job-folder'
import { buildEntry, FIXTURES } from '../support/run/jobs-entry'
import { needs } from '../support/run/needs'

const { it } = needs('unix')

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => {
  jest.useRealTimers()
  jest.restoreAllMocks()
  return folder[Symbol.asyncDispose]()
})

async function runningJob(): Promise<AsyncJob> {
  const job = folder.job({ command: ['sleep', '300'] })
  startAndWait(job)
  await runs(job)
  return job
}

/** Calls `call` while opening these files fails with this code. */
function withUnreadable<T>(files: string[], code: string, call: () => T): T {
  const { readFileSync } = fs
  const read = jest.spyOn(fs, 'readFileSync').mockImplementation((path, options) => {
    if (!files.includes(String(path))) return readFileSync(path, options)
    throw Object.assign(new Error(`${code}: open '${String(path)}'`), { code })
  })
  try {
    return call()
  } finally {
    read.mockRestore()
  }
}

async function killAndReap(job: AsyncJob): Promise<void> {
  job.kill()
  await ended(job)
  expect(job.reap()).toBe('success')
}

/** Stops the reads of `watch`. A spec can still wait for a real job. */
const useFakeInterval = () =>
  jest.useFakeTimers({ doNotFake: ['setTimeout', 'Date', 'performance', 'hrtime'] })

const withoutState = <T>(code: string, call: () => T) => withUnreadable([folder.at('state.json')], code, call)
const failFor = (ms: number, code = 'EMFILE') => withoutState(code, () => jest.advanceTimersByTime(ms))
const statusesOf = ({ values }: Recording<{ status: string }>) => values.map(({ status }) => status)

it('watch outlasts a real lack of descriptors, during which state says lost and reap fails', async () => {
  await runningJob()
  const program = [
    resolve(FIXTURES, 'no-free-descriptor.cjs'),
    buildEntry(folder.path).file,
    folder.at('state.json'),
  ]
  const output = execFileSync(
    'sh',
    ['-c', 'ulimit -n 256 && exec "$@"', 'sh', process.execPath, ...program],
    {
      env: { ...process.env, NODE_PATH: resolve('node_modules') },
      encoding: 'utf8',
      timeout: 60_000,
    },
  )
  expect(output).toBe('state: lost\nreap: failed\nwatch: running\nwatch: finished\n')
})

it.each(['EMFILE', 'ENFILE'])('watch goes on after %s, and reports the end of the job', async (code) => {
  const job = await runningJob()
  useFakeInterval()
  using watched = observe(job.watch())
  failFor(1_000, code)
  job.kill()
  await ended(job)
  jest.advanceTimersByTime(200)
  expect(watched).toMatchObject({
    values: [{ status: 'running' }, { status: 'finished', signal: 'SIGKILL' }],
    completed: true,
  })
})

it.each(['EMFILE', 'ENFILE'])(
  'watch completes if its first read gets %s, and the job is then reaped',
  async (code) => {
    const job = await runningJob()
    useFakeInterval()
    using watched = withoutState(code, () => observe(job.watch()))
    await killAndReap(job)
    jest.advanceTimersByTime(199)
    expect([statusesOf(watched), watched.completed]).toEqual([[], false])
    jest.advanceTimersByTime(1)
    expect([statusesOf(watched), watched.completed]).toEqual([['absent'], true])
  },
)

it('watch completes if a job is started and reaped between two reads that work', async () => {
  useFakeInterval()
  using watched = observe(folder.job({ command: 'true' }).watch())
  const job = await runningJob()
  failFor(1_000)
  await killAndReap(job)
  expect([statusesOf(watched), watched.completed]).toEqual([['absent'], false])
  jest.advanceTimersByTime(200)
  expect([statusesOf(watched), watched.completed]).toEqual([['absent'], true])
})

it('watch emits absent and completes if a running job is reaped while no descriptor is free', async () => {
  const job = await runningJob()
  useFakeInterval()
  using watched = observe(job.watch())
  failFor(1_000)
  await killAndReap(job)
  jest.advanceTimersByTime(200)
  expect([statusesOf(watched), watched.completed]).toEqual([['running', 'absent'], true])
})

it('watch waits for a job that has never had a state file, with or without a free descriptor', async () => {
  useFakeInterval()
  using watched = withoutState('EMFILE', () => observe(folder.job({ command: 'true' }).watch()))
  failFor(60_000)
  jest.advanceTimersByTime(60_000)
  expect([statusesOf(watched), watched.completed]).toEqual([['absent'], false])
  await runningJob()
  failFor(1_000)
  jest.advanceTimersByTime(200)
  expect([statusesOf(watched), watched.completed]).toEqual([['absent', 'running'], false])
})

it('a subscription after the reap waits for the next start, whatever an earlier one has found', async () => {
  const job = await runningJob()
  const states$ = job.watch()
  useFakeInterval()
  using earlier = withoutState('EMFILE', () => observe(states$))
  await killAndReap(job)
  using later = observe(states$)
  jest.advanceTimersByTime(1_000)
  expect([earlier.completed, later.completed]).toEqual([true, false])
})

it('watch gives up after 10 s, because those who wait for it may hold every descriptor', async () => {
  const job = await runningJob()
  jest.useFakeTimers()
  using watched = withoutState('EMFILE', () => observe(job.watch()))
  failFor(9_999)
  expect(watched).toMatchObject({ values: [], completed: false })
  failFor(1)
  expect(watched).toMatchObject({
    values: [{ status: 'lost', error: expect.stringContaining('EMFILE') }],
    completed: true,
  })
})

it('those 10 s start again after each read that works', async () => {
  const job = await runningJob()
  jest.useFakeTimers()
  using watched = observe(job.watch())
  for (let round = 0; round < 3; round++) {
    failFor(10_000)
    jest.advanceTimersByTime(200)
  }
  expect([statusesOf(watched), watched.completed]).toEqual([['running'], false])
})

it('each subscription has its own 10 s', async () => {
  const states$ = (await runningJob()).watch()
  jest.useFakeTimers()
  using first = observe(states$)
  failFor(6_000)
  using second = withoutState('EMFILE', () => observe(states$))
  failFor(6_000)
  jest.advanceTimersByTime(200)
  expect([first, second].map(statusesOf)).toEqual([['running', 'lost'], ['running']])
})

it('watch does not wait if the state file cannot be read for another reason', async () => {
  const job = await runningJob()
  using watched = withoutState('EACCES', () => observe(job.watch()))
  expect([statusesOf(watched), watched.completed]).toEqual([['lost'], true])
})

needs('linux').it.each(['EMFILE', 'ENFILE'])(
  'a job stays running and is not reaped if /proc gives %s for its processes',
  async (code) => {
    const job = await runningJob()
    const { pid, ppid } = await runs(job)
    const files = [pid, ppid].map((one) => `/proc/${one}/stat`)
    expect(withUnreadable(files, code, () => [job.state().status, job.reap()])).toEqual(['running', 'failed'])
    expect(withUnreadable(files, 'ENOENT', () => job.state().status)).toBe('lost')
  },
)

needs('linux').it('kill ends a job although /proc gives EMFILE for another process', async () => {
  const job = await runningJob()
  expect(withUnreadable([`/proc/${process.pid}/stat`], 'EMFILE', () => job.kill())).toBe('success')
  expect(await ended(job)).toMatchObject({ signal: 'SIGKILL' })
})
