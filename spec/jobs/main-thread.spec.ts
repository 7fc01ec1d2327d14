import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import type { AsyncJob } from 'serfx/jobs'
import { startTimesOf } from '../../lib/jobs/processes'
import { ended, JobFolder, runs, startAndWait } from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { endProcess, processStatus } from '../support/run/processes'
import { until } from '../support/time/until'

/** The system call `exit` ends only its own thread, as `pthread_exit` does. Debian's git brings Perl with it. */
const PROGRAM =
  'use threads; require "syscall.ph"; threads->create(sub { sleep 300 }); syscall(SYS_exit(), 0)'

function hasOnlyOtherThread(pid = 0): boolean {
  const status = processStatus(pid)
  return status?.['State']?.startsWith('Z') === true && status['Threads'] === '2'
}

needs('linux').describe('a job whose main thread has ended', () => {
  let folder: JobFolder
  let latest: AsyncJob
  beforeEach(() => (folder = new JobFolder()))
  afterEach(async () => {
    // The folder cannot find such a process, because Linux no longer shows its environment.
    const { status, pid } = latest.state()
    if (status === 'running' && pid !== undefined) endProcess(pid)
    await folder[Symbol.asyncDispose]()
  })

  /** Starts the job, and waits until its main thread has ended. If the timeout comes first, it tries a longer one. */
  async function start(timeout = 0): Promise<AsyncJob> {
    const job = (latest = folder.job({
      command: ['perl', '-e', PROGRAM],
      timeout,
      stderr: folder.at('errors'),
    }))
    startAndWait(job)
    const isZombie = () => hasOnlyOtherThread(job.state().pid)
    await until('the main thread has ended', () => isZombie() || /finished|failed/.test(job.state().status))
    if (job.state().timedOut !== true) {
      expect([job.state().error, folder.read('errors')]).toEqual([undefined, ''])
      return job
    }
    job.reap()
    return start(2 * timeout)
  }

  it.each([
    ['kill', 'SIGKILL'],
    ['stop', 'SIGTERM'],
  ] as const)('is ended by %s', async (method, signal) => {
    const job = await start()
    expect(job[method]()).toBe('success')
    expect(await ended(job)).toMatchObject({ status: 'finished', signal })
  })

  it('is ended by its timeout', async () => {
    expect(await ended(await start(1_500))).toMatchObject({ timedOut: true, signal: 'SIGTERM' })
  })
})

needs('linux').it('stop ends a job whose killed supervisor still has other threads', async () => {
  await using folder = new JobFolder()
  const job = folder.job({ command: ['sleep', '300'] })
  startAndWait(job)
  const state = await runs(job)
  endProcess(state.ppid)
  // The threads of a killed Node end within milliseconds. So Perl, which stays that way, takes its place.
  const perl = spawn('perl', ['-e', PROGRAM])
  try {
    await until('its main thread has ended', () => hasOnlyOtherThread(perl.pid))
    const ppid = perl.pid ?? 0
    const record = {
      ...JSON.parse(folder.read('state.json')),
      ppid,
      identity: startTimesOf({ ...state, ppid }),
    }
    writeFileSync(folder.at('state.json'), JSON.stringify(record))
    expect(job.stop()).toBe('success')
    expect(await ended(job)).toMatchObject({ status: 'lost' })
  } finally {
    perl.kill('SIGKILL')
  }
})
