import { existsSync, writeFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import type { AsyncJobOptions } from 'serfx/jobs'
import { fromPage } from '../support/hosts/manual'
import { ended, JobFolder, startAndWait } from '../support/run/job-folder'
import { needs } from '../support/run/needs'

const { it, describe } = needs('unix')

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

type Command = AsyncJobOptions['command']

/** Searches the paragraph of jobs.md about a shell's status. */
const advice = (pattern: RegExp) => fromPage('jobs.md', new RegExp(`its last command.*?${pattern.source}`))

function asArray(script: string): Command {
  const [program, ...args] = runInNewContext(advice(/`command: (\[[^`]+\])`/)) as [string, ...string[]]
  return [program, ...args.with(-1, script)]
}

function asFile(script: string, setting = advice(/`(set [^`]+)` below/)): Command {
  const lines = [advice(/below `(#![^`]+)`/), setting, script]
  writeFileSync(folder.at('script'), lines.join('\n'), { mode: 0o755 })
  return './script'
}

/** Runs a job whose last step makes the file `saved`. */
async function outcomeOf(command: Command) {
  const job = folder.job({ command, cwd: folder.path })
  startAndWait(job)
  const { exitstatus } = await ended(job)
  return { exitstatus, saved: existsSync(folder.at('saved')) }
}

it('a string succeeds although the first command of its pipe fails', async () => {
  expect(await outcomeOf('false | gzip >db.gz; touch saved')).toEqual({ exitstatus: 0, saved: true })
})

describe.each([
  ['an array', asArray],
  ['a file', asFile],
])("with the manual's advice for %s, a job", (_, commandOf) => {
  it.each([
    ['stops if the first command of a pipe fails', '(exit 3) | gzip >db.gz', 3],
    ['stops if a plain command fails', 'sh -c "exit 3"', 3],
    ['succeeds if its pipe does', 'echo rows | gzip >db.gz', 0],
    ["can use bash's syntax", 'steps=(one two); [[ ${steps[1]} == two ]]', 0],
  ])('%s', async (_, line, exitstatus) => {
    expect(await outcomeOf(commandOf(`${line}\ntouch saved`))).toEqual({
      exitstatus,
      saved: exitstatus === 0,
    })
  })
})

describe("with the manual's advice for pipes with head or grep, a job", () => {
  it.each([
    ['gets past a head that ends its pipe early', 'yes | head -n 1', 0],
    ['gets past a grep that finds nothing', 'echo fine | grep error | wc -l', 0],
    ['still stops if a plain command fails', 'sh -c "exit 3"', 3],
  ])('%s', async (_, line, exitstatus) => {
    const command = asFile(`${line}\ntouch saved`, advice(/such a script only `([^`]+)`/))
    expect(await outcomeOf(command)).toEqual({ exitstatus, saved: exitstatus === 0 })
  })
})
