import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { BUILD_SPEC_TIMEOUT, runToEnd } from '../support/run/run-to-end'

jest.setTimeout(BUILD_SPEC_TIMEOUT)

const TITLES = ['plain', 'concurrent', 'with a stack of resources', 'hook › before a spec']
/** Each message, and then the function at the top of its stack. */
const ERRORS = [
  ...['the body has failed', 'inBody'],
  ...['the page has not closed', 'inPage'],
  ...['the agent has crashed', 'inAgent'],
]

it.each([
  ['with all programs', '', []],
  ['with a missing program', 'serf', []],
  // With a limit of memory, jest uses a worker even for one file. Source: @jest/core, `shouldRunInBand`.
  ['in a worker', '', ['--workerIdleMemoryLimit=4GB']],
  ['in jsdom', '', ['--env=./spec/support/run/jsdom.ts']],
])('a spec prints the error of its body, and then that of each failed disposal, %s', (_, missing, words) => {
  const args = ['node_modules/jest/bin/jest.js', ...words, '--testMatch', '**/failing-disposals.ts']
  const env = { ...process.env, MISSING_PROGRAMS: missing, AGENTS: undefined }
  const { status, stderr } = runToEnd(process.execPath, args, { cwd: join(__dirname, '../..'), env })

  const [, ...reports] = stripVTControlCharacters(stderr).split('● ')
  const printed = reports.map((report) => [
    report.split('\n', 1)[0],
    report.match(/(?<=^ +)the .+|(?<=^ +at \S*)in[A-Z]\w+/gm),
  ])
  expect(Object.fromEntries(printed)).toEqual(Object.fromEntries(TITLES.map((title) => [title, ERRORS])))
  expect(status).toBe(1)
})
