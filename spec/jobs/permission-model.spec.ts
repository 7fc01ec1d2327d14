import { execFileSync } from 'node:child_process'
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { becomes, JobFolder } from '../support/run/job-folder'
import { buildEntry, FIXTURES } from '../support/run/jobs-entry'
import { needs } from '../support/run/needs'

// This is about access to /proc, and to the descriptors that it lists.
const { it, describe } = needs('linux')

describe.each([
  ['only its own folder', []],
  ['its own folder and /proc', ['--allow-fs-read=/proc']],
])("a handler that Node's permission model allows to read %s", (_what, moreRights) => {
  it('starts a job, shows its output and reaps it', async () => {
    await using folder = new JobFolder()
    const options = folder.options({ command: 'echo result; exit 2', stdout: folder.at('out') })
    copyFileSync(join(FIXTURES, 'steps.cjs'), folder.at('steps.cjs'))
    const rights = [`--allow-fs-read=${folder.path}`, `--allow-fs-write=${folder.path}`, ...moreRights]
    const node = [process.execPath, '--permission', '--no-warnings', '--allow-child-process', ...rights]
    const handler = [...node, folder.at('steps.cjs'), buildEntry(folder.path).file, JSON.stringify(options)]
    // The handler has a file open, as it does under flock.
    const ask = (...words: string[]): unknown =>
      JSON.parse(
        execFileSync('bash', ['-c', '"$@" 200>lock', 'bash', ...handler, ...words], {
          cwd: folder.path,
          encoding: 'utf8',
        }),
      )

    expect(ask('start')).toEqual(['success'])
    const job = folder.job(options)
    await becomes(job, 'finished')
    expect(job.state()).toMatchObject({ exitstatus: 2 })
    expect(ask('tail', 'reap')).toEqual([expect.stringMatching(/^result\n/), 'success'])
  })
})
