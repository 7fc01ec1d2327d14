import { existsSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import type { AsyncJobOptions } from 'serfx/jobs'
import { fromPage } from '../support/hosts/manual'
import { ended, JobFolder, startAndWait } from '../support/run/job-folder'
import { needs } from '../support/run/needs'

const { it } = needs('unix')

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

/** Searches the paragraph of jobs.md about a shell's status. */
const example = (pattern: RegExp) => fromPage('jobs.md', new RegExp(`its last command.*?${pattern.source}`))
const AND = /goes on if `dump` fails in `([^`]+)`/
const PIPE = /goes on if `dump` fails in `[^`]+` or `([^`]+)`/

/** A script in which `dump` fails, and whose last step makes the file `went-on`. */
const script = (...lines: string[]) => ['dump() { return 3; }', ...lines, 'touch went-on'].join('\n')

/** The page's `command` for `pipefail`, with such a script in place of its dots. */
function withPipefail(line: string): string[] {
  const command = runInNewContext(example(/`command: (\[[^`]+)`/)) as string[]
  return command.map((word) => (word === '…' ? script('set -e', line) : word))
}

async function outcomeOf(command: AsyncJobOptions['command']) {
  const job = folder.job({ command, cwd: folder.path })
  startAndWait(job)
  const { exitstatus } = await ended(job)
  return { exitstatus, wentOn: existsSync(folder.at('went-on')) }
}

const SUCCESS = { exitstatus: 0, wentOn: true }

it('a job can succeed after an error', async () => {
  expect(await outcomeOf(script('dump'))).toEqual(SUCCESS)
})

it('set -e stops a job at a plain command that fails', async () => {
  expect(await outcomeOf(script('set -e', 'dump'))).toEqual({ exitstatus: 3, wentOn: false })
})

it.each([
  ['&&', AND],
  ['a pipe', PIPE],
])('set -e goes on after an error before %s', async (_, line) => {
  expect(await outcomeOf(script('set -e', example(line)))).toEqual(SUCCESS)
})

it('pipefail makes that pipe fail', async () => {
  expect(await outcomeOf(withPipefail(example(PIPE)))).toEqual({ exitstatus: 3, wentOn: false })
})

it('pipefail also makes a harmless pipe fail', async () => {
  const line = example(/harmless ones, such as `([^`]+)`/)
  expect(await outcomeOf(withPipefail(line))).toEqual({ exitstatus: 141, wentOn: false }) // SIGPIPE
})
