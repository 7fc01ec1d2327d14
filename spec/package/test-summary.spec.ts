import { spawnSync } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { needs } from '../support/run/needs'
import { temporaryFolder } from '../support/run/run-folder'

const { it } = needs('unix')

const PROGRAMS = ['npm', 'node', 'prettier', 'shellcheck', 'publint', 'attw', 'jest']

/** Runs scripts/test.mjs without Serf, and with stand-ins for its steps, of which these fail. */
function npmTest(failing: readonly string[]) {
  const folder = temporaryFolder('serfx-summary-')
  const script = `#!/bin/sh\ncase "|$FAILING|" in *"|$(echo \${0##*/} "$@")|"*) printf wrong; exit 1 ;; esac\n`
  for (const name of PROGRAMS) writeFileSync(join(folder, name), script, { mode: 0o755 })
  const { status, stdout } = spawnSync(process.execPath, [join(__dirname, '../../scripts/test.mjs')], {
    env: { PATH: folder, FAILING: failing.join('|') },
    encoding: 'utf8',
  })
  rmSync(folder, { recursive: true })
  return { status, lastLine: stdout.trimEnd().split('\n').at(-1) }
}

it.each([
  'npm run --silent typecheck',
  'node scripts/build.mjs --check-api',
  'npm run --silent lint',
  'jest',
])('the last line of npm test says that this step has failed: %s', (step) =>
  expect(npmTest([step])).toEqual({ status: 1, lastLine: `Failed: ${step}` }),
)

it('the last line of npm test names every step that has failed', () => {
  const steps = ['jest', 'npm run --silent lint']
  expect(npmTest(steps).lastLine?.replace('Failed: ', '').split('; ').sort()).toEqual(steps)
})

it('the last line of npm test says what was skipped, if no step has failed', () => {
  expect(npmTest([])).toEqual({ status: 0, lastLine: expect.stringMatching(/^Skipped: .*serf/) })
})
