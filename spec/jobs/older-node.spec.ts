import { writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import type { AsyncJobOptions } from 'serfx/jobs'
import { ended, JobFolder, runs, startAndWait } from '../support/run/job-folder'
import { buildEntry, elsewhere } from '../support/run/jobs-entry'
import { needs } from '../support/run/needs'

const { it } = needs('unix')
const OLDER_NODE = resolve('spec/fixtures/older-node.cjs')
const TOO_OLD = `serfx needs Node 26 or later, but ${process.execPath} is Node 18.19.1`

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

function withOlderNode(options: AsyncJobOptions, ...words: string[]): string[] {
  const [older, jobs] = [OLDER_NODE, buildEntry(folder.path).file].map((file) => JSON.stringify(file))
  writeFileSync(folder.at('entry.cjs'), `require(${older ?? ''})\nmodule.exports = require(${jobs ?? ''})`)
  return elsewhere(folder.at('entry.cjs'), options, ...words)
}

it('under an older Node, a job fails with the path and version of that Node', () => {
  expect(withOlderNode(folder.options({ command: 'true' }), 'start')).toEqual([`failed: ${TOO_OLD}`])
})

it('it also does if only its supervisor gets that Node, as from the PATH of a single executable', () => {
  const job = folder.job({ command: 'true' })
  expect(folder.withPreload(OLDER_NODE, () => startAndWait(job))).toBe('failed')
  expect(job.state()).toMatchObject({ status: 'failed', error: TOO_OLD })
})

it('an older Node can check and stop a running job', async () => {
  const options = folder.options({ command: ['sleep', '300'] })
  const job = folder.job(options)
  startAndWait(job)
  await runs(job)
  expect(withOlderNode(options, 'check', 'stop')).toEqual([expect.stringContaining('"running"'), 'success'])
  expect(await ended(job)).toMatchObject({ status: 'finished', signal: 'SIGTERM' })
})
