import { execFileSync } from 'node:child_process'
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import type { AsyncJobOptions } from 'serfx/jobs'
import { becomes, ended, JobFolder, runs, startAndWait } from '../support/run/job-folder'
import { buildEntry, FIXTURES } from '../support/run/jobs-entry'
import { needs } from '../support/run/needs'

// This is about access to /proc, and to the descriptors that it lists.
const { it, describe } = needs('linux')

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

/** Returns a function that sends words to a handler which may read and write the job's folder. */
function handlerOf(options: AsyncJobOptions, ...moreRights: string[]): (...words: string[]) => unknown {
  copyFileSync(join(FIXTURES, 'steps.cjs'), folder.at('steps.cjs'))
  const rights = [`--allow-fs-read=${folder.path}`, `--allow-fs-write=${folder.path}`, ...moreRights]
  const node = [process.execPath, '--permission', '--no-warnings', '--allow-child-process', ...rights]
  const handler = [...node, folder.at('steps.cjs'), buildEntry(folder.path).file, JSON.stringify(options)]
  // The handler has a file open, as it does under flock.
  return (...words): unknown =>
    JSON.parse(
      execFileSync('bash', ['-c', '"$@" 200>lock', 'bash', ...handler, ...words], {
        cwd: folder.path,
        encoding: 'utf8',
      }),
    )
}

it("a handler that Node's permission model allows to read /proc starts a job, shows its output and reaps it", async () => {
  const options = folder.options({ command: 'echo result; exit 2', stdout: folder.at('out') })
  const ask = handlerOf(options, '--allow-fs-read=/proc')
  expect(ask('start')).toEqual(['success'])
  const job = folder.job(options)
  await becomes(job, 'finished')
  expect(job.state()).toMatchObject({ exitstatus: 2 })
  expect(ask('tail', 'reap')).toEqual([expect.stringMatching(/^result\n/), 'success'])
})

it('a handler that may not use the folder of the state names the flag, without advice about that folder', async () => {
  await using other = new JobFolder()
  const ask = handlerOf(other.options({ command: 'true' }), '--allow-fs-read=/proc')
  expect(ask('start')).toEqual([
    expect.stringMatching(/^failed: the state file cannot be created: .*--allow-fs-read[^.]*\.\s*$/),
  ])
})

describe('a handler that may not read /proc', () => {
  it('starts no job, and names the flag', () => {
    const ask = handlerOf(folder.options({ command: 'true' }))
    expect(ask('start')).toEqual([expect.stringMatching(/^failed: .*--allow-fs-read=\/proc/)])
  })

  it("does not take another program's running job for lost, and can stop it", async () => {
    const options = folder.options({ command: ['sleep', '300'] })
    const job = folder.job(options)
    startAndWait(job)
    const { pid } = await runs(job)
    const answers = handlerOf(options)('check', 'reap', 'restart', 'kill', 'stop')
    expect(answers).toEqual([expect.stringContaining('"running"'), 'failed', 'failed', 'failed', 'success'])
    expect(await ended(job)).toMatchObject({ pid, signal: 'SIGTERM' })
  })
})
