import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { needs } from '../support/run/needs'
import { temporaryFolder } from '../support/run/run-folder'

const { it } = needs('unix')

const root = join(__dirname, '../..')
const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  scripts: Record<string, string>
}

const PROGRAMS = ['npm', 'node', 'prettier', 'shellcheck', 'publint', 'attw', 'jest']
/** Stands in for each of them. It writes down its command line, and fails if that is in `FAILING`. */
const STEP = `#!/bin/sh
line=$(echo \${0##*/} "$@")
echo "$line" >>steps
case "|$FAILING|" in *"|$line|"*) printf wrong; exit 1 ;; esac`
const SETUP = '#!/bin/sh\nif [ "$1" = --missing ]; then echo "$MISSING"; else echo "${*:-all}" >installed; fi'

/** Runs a script of package.json in a project that has two folders of specs for the library, and two others. */
function run(script: string, { failing = [] as string[], missing = '' } = {}) {
  const folder = temporaryFolder('serfx-commands-')
  const at = (file: string) => join(folder, file)
  for (const name of ['bin', 'spec/docs', 'spec/docs-of-errors', 'spec/hosts', 'spec/queries'])
    mkdirSync(at(name), { recursive: true })
  for (const name of ['scripts', 'package.json']) cpSync(join(root, name), at(name), { recursive: true })
  symlinkSync(join(root, 'node_modules'), at('node_modules'))
  for (const name of PROGRAMS) writeFileSync(at(`bin/${name}`), STEP, { mode: 0o755 })
  writeFileSync(at('scripts/setup'), SETUP)
  const [, words = ''] = scripts[script]?.split(' node ') ?? []
  const env = { PATH: at('bin'), FAILING: failing.join('|'), MISSING: missing }
  const { status, stdout } = spawnSync(process.execPath, words.split(' '), {
    cwd: folder,
    env,
    encoding: 'utf8',
  })
  const linesOf = (file: string) => readFileSync(at(file), 'utf8').trimEnd().split('\n')
  const steps = linesOf('steps')
    .map((step) => step.replace(/ \S*serfx-test-.*/, ''))
    .sort()
  const installed = linesOf('installed')
  rmSync(folder, { recursive: true })
  const lines = stdout.trimEnd().split('\n')
  return { status, steps, installed, lines, lastLine: lines.at(-1) }
}

const QUICK_CHECKS = [
  'npm run --silent typecheck',
  'prettier --check --cache --log-level warn .',
  'npm run --silent lint',
  'node scripts/build.mjs --check-api',
  'npm pack --silent --ignore-scripts --pack-destination',
  'publint --strict',
  'attw',
]
const OTHER_CHECKS = [
  'shellcheck .ci/run scripts/setup scripts/try-runtimes scripts/try-serf',
  'npm run --silent docs',
]
const LIBRARY_SPECS = 'jest ./spec/docs-of-errors/ ./spec/queries/'
const OTHER_SPECS = 'jest ./spec/docs/ ./spec/hosts/'

it.each([
  ['test', 'serf', [...QUICK_CHECKS, LIBRARY_SPECS]],
  ['test:rest', 'all', [...OTHER_CHECKS, OTHER_SPECS]],
  ['test:all', 'all', [...QUICK_CHECKS, ...OTHER_CHECKS, 'jest']],
])('npm run %s installs %s, and runs each of its steps once', (script, programs, steps) => {
  expect(run(script)).toMatchObject({ status: 0, installed: [programs], steps: steps.toSorted() })
})

it.each([
  ['test', 'npm run --silent typecheck'],
  ['test', 'node scripts/build.mjs --check-api'],
  ['test', 'npm run --silent lint'],
  ['test', LIBRARY_SPECS],
  ['test:rest', 'npm run --silent docs'],
  ['test:rest', OTHER_SPECS],
  ['test:all', 'jest'],
])('the last line of npm run %s says that this step has failed: %s', (script, step) =>
  expect(run(script, { failing: [step] })).toMatchObject({ status: 1, lastLine: `Failed: ${step}` }),
)

it('the last line of npm test names every step that has failed', () => {
  const failing = [LIBRARY_SPECS, 'npm run --silent lint']
  expect(run('test', { failing }).lastLine?.replace('Failed: ', '').split('; ').sort()).toEqual(failing)
})

it('the last lines of npm test say what was skipped, and what only the other command checks', () => {
  const { status, lines } = run('test', { missing: 'serf' })
  expect([status, ...lines.slice(-2)]).toEqual([
    0,
    expect.stringMatching(/^Skipped: .*serf/),
    expect.stringMatching(/^Left out: ShellCheck, TypeDoc, .*hosts.*npm run test:all$/),
  ])
})

it('the last line of npm run test:all says what was skipped, if no step has failed', () => {
  const { status, lastLine, steps } = run('test:all', { missing: 'shellcheck' })
  expect([status, lastLine]).toEqual([0, expect.stringMatching(/^Skipped: .*shellcheck/)])
  expect(steps.join()).not.toContain('shellcheck')
})
