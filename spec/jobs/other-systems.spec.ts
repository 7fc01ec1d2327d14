import { renameSync, writeFileSync } from 'node:fs'
import { SerfError } from 'serfx'
import { jobControl } from 'serfx/jobs'
import { thrown } from '../support/observe/thrown'
import { ended, JobFolder, runs, startAndWait } from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { endProcess, isAlive } from '../support/run/processes'
import { until } from '../support/time/until'

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

/** Calls a function as if this were another system, on which `ps` cannot be started. */
function withoutPs<T>(system: NodeJS.Platform, call: () => T): T {
  const platform = Object.getOwnPropertyDescriptor(process, 'platform') ?? {}
  const env = jest.replaceProperty(process, 'env', { ...process.env, PATH: folder.path })
  Object.defineProperty(process, 'platform', { configurable: true, value: system })
  try {
    return call()
  } finally {
    Object.defineProperty(process, 'platform', platform)
    env.restore()
  }
}

it('start throws on Windows', () => {
  const error = thrown(() => withoutPs('win32', () => folder.job({ command: 'true' }).start()))
  expect(error).toBeInstanceOf(SerfError)
  expect(error).toMatchObject({ code: 'UNSUPPORTED_PLATFORM' })
})

it('the state of a job whose processes have ended is lost on Windows', () => {
  const [pid, time] = [2 ** 30, Math.floor(Date.now() / 1000)]
  writeFileSync(folder.at('state.json'), JSON.stringify({ status: 'running', pid, ppid: pid, time }))
  const job = folder.job({ command: 'true' })
  const results = withoutPs('win32', () => [job.state().status, job.stop(), job.kill(), job.reap()])
  expect(results).toEqual(['lost', 'failed', 'failed', 'success'])
})

needs('unix').describe('in a sandbox of macOS that cannot start ps', () => {
  const inSandbox = <T>(call: () => T) => withoutPs('darwin', call)

  it('start fails, says why, and leaves no process', () => {
    const job = folder.job({ command: ['sleep', '300'] })
    expect(inSandbox(() => startAndWait(job))).toBe('failed')
    expect(job.state()).toMatchObject({ status: 'failed', error: expect.stringContaining('a job needs ps') })
    expect(folder.processes()).toEqual([])
    expect(inSandbox(() => jobControl(job)({ text: 'restart' }))).toMatch(/^failed: a job needs ps.*ENOENT/)
  })

  it('a job that was started outside is still running, is never reaped, and can be stopped', async () => {
    const job = folder.job({ command: ['sleep', '300'] })
    startAndWait(job)
    const state = await runs(job)
    expect(inSandbox(() => [job.state(), job.stateInfo()])).toEqual([state, job.stateInfo()])
    expect(inSandbox(() => [job.reap(), job.kill(), job.stop()])).toEqual(['failed', 'failed', 'success'])
    expect(await ended(job)).toMatchObject({ status: 'finished', signal: 'SIGTERM' })
    expect(inSandbox(() => job.reap())).toBe('success')
  })

  it('a ps that fails counts as one that cannot be started', async () => {
    writeFileSync(folder.at('ps'), '#!/bin/sh\nexit 1\n', { mode: 0o755 })
    const job = folder.job({ command: ['sleep', '300'] })
    expect(inSandbox(() => jobControl(job)({ text: 'start' }))).toMatch(/^failed: a job needs ps/)
    expect([job.reap(), startAndWait(job)]).toEqual(['success', 'success'])
    await runs(job)
    expect(inSandbox(() => [job.state().status, job.reap()])).toEqual(['running', 'failed'])
  })

  it('a job whose processes have been killed is lost', async () => {
    const job = folder.job({ command: ['sleep', '300'] })
    startAndWait(job)
    const { pid, ppid } = await runs(job)
    // Without `ps`, a zombie counts as alive, and in a container process 1 may never reap an orphan. So the supervisor
    // must outlive its command. It finds no state file, and exits without recording the end, as if it had been killed.
    renameSync(folder.at('state.json'), folder.at('hidden.json'))
    endProcess(pid)
    await until('both have ended', () => !isAlive(pid) && !isAlive(ppid))
    renameSync(folder.at('hidden.json'), folder.at('state.json'))
    await until('it is lost', () => inSandbox(() => job.state().status) === 'lost')
    expect(inSandbox(() => job.reap())).toBe('success')
  })
})

needs('unix').it('a job runs, and cannot be reaped, if only its supervisor cannot start ps', async () => {
  const asMac =
    "Object.defineProperty(process, 'platform', { value: 'darwin' }); process.env.PATH = '/nowhere'"
  writeFileSync(folder.at('mac.cjs'), asMac)
  const job = folder.job({ command: ['sleep', '300'] })
  expect(folder.withPreload(folder.at('mac.cjs'), () => startAndWait(job))).toBe('success')
  await until('it has started', () => job.state().status !== 'invoking')
  expect([job.state().status, job.reap(), job.kill()]).toEqual(['running', 'failed', 'success'])
  expect(await ended(job)).toMatchObject({ status: 'finished', signal: 'SIGKILL' })
})
