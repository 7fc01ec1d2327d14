import { execFileSync } from 'node:child_process'
import fs, { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { ended, JobFolder, runs, startAndWait } from '../support/run/job-folder'
import { needs } from '../support/run/needs'

const { it } = needs('unix')

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

it.each([
  ['is empty', ''],
  ['an editor has emptied', '\ufeff\r\n'],
  ['was cut off within its status', '{"status":"runn'],
  ['was cut off later', '{"status":"running","pid":12'],
  ['has no data, as after a power failure', '\0'.repeat(300)],
])('a state file that %s is a lost job, which can be reaped', (_what, text) => {
  writeFileSync(folder.at('state.json'), text)
  const job = folder.job({ command: 'true' })
  expect(job.state()).toEqual({ status: 'lost', error: 'the state file is empty or was cut off' })
  expect([job.start(), job.kill(), job.stop()]).toEqual(['failed', 'failed', 'failed'])
  expect(job.reap()).toBe('success')
  expect(readdirSync(folder.path)).toEqual([])
})

it.each([
  ['text', '-- a dump\nCREATE TABLE t (id int);\n'],
  ['the configuration of another program', '{"port":7373}'],
  ['the state of another program', '{"status":"failed","release":17}'],
  ['the state of another program, cut off', '{"status":"failed","release":17'],
  ['the state of a job, with a mistake of its editor', '{"status":"running","pid":12,}'],
  ['one line of another language', "{name: 'x'}"],
  ['a list', '[]'],
])('a file that is %s is never deleted', (_what, text) => {
  writeFileSync(folder.at('state.json'), text)
  const job = folder.job({ command: 'true' })
  expect(job.state()).toMatchObject({ status: 'lost', error: expect.stringContaining(folder.path) })
  expect([job.start(), job.reap()]).toEqual(['failed', 'failed'])
  expect(folder.read('state.json')).toBe(text)
})

it('a folder, a device and a named pipe are never deleted', () => {
  mkdirSync(folder.at('folder'))
  symlinkSync('/dev/null', folder.at('null'))
  execFileSync('mkfifo', [folder.at('pipe')])
  for (const name of ['folder', 'null', 'pipe']) {
    const job = folder.job({ command: 'true', state: folder.at(name) })
    expect([job.state().status, job.start(), job.reap()]).toEqual(['lost', 'failed', 'failed'])
  }
  expect(readdirSync(folder.path)).toEqual(['folder', 'null', 'pipe'])
})

it('a job is not reaped if another process has just reaped and started it', async () => {
  const job = folder.job({ command: ['sleep', '300'] })
  startAndWait(job)
  await runs(job)
  job.kill()
  await ended(job)
  const { renameSync } = fs
  const rename = jest.spyOn(fs, 'renameSync').mockImplementationOnce((...paths) => {
    expect([job.reap(), startAndWait(job)]).toEqual(['success', 'success']) // The other process is faster.
    renameSync(...paths)
  })
  expect(job.reap()).toBe('failed')
  rename.mockRestore()
  await runs(job)
  expect(readdirSync(folder.path)).toEqual(['state.json'])
})
