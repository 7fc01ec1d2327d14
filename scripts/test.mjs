// `npm test`: everything that must hold before a change lands. CI runs the same. It leaves out the specs that need
// another system, a program that is not installed, or namespaces that this machine does not allow, and says so.
import { mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { installPrograms, missingPrograms } from './programs.mjs'
import { remove } from './remove.mjs'
import { failedSteps, runSteps, stopSteps } from './steps.mjs'

/** @typedef {import('./steps.mjs').Step} Step */

process.chdir(join(import.meta.dirname, '..'))
installPrograms()
const missing = missingPrograms()
process.env.MISSING_PROGRAMS = missing.join(' ')

const work = mkdtempSync(join(tmpdir(), 'serfx-test-'))
process.on('exit', () => remove(work))
process.on('SIGINT', stopSteps).on('SIGTERM', stopSteps)

const { name, version } = JSON.parse(readFileSync('package.json', 'utf8'))
const tarball = join(work, `${name}-${version}.tgz`)

/** @type {Step[]} */
const shellChecks = [['shellcheck', '.ci/run', 'scripts/setup', 'scripts/try-runtimes', 'scripts/try-serf']]
/** @type {Step[]} */
const sourceChecks = [
  ['prettier', '--check', '--cache', '--log-level', 'warn', '.'],
  ...(missing.includes('shellcheck') ? [] : shellChecks),
  ['npm', 'run', '--silent', 'lint'],
  ['npm', 'run', '--silent', 'docs'],
]
/** @type {Step[]} */
const packageChecks = [
  ['npm', 'pack', '--silent', '--ignore-scripts', '--pack-destination', work],
  ['publint', '--strict', tarball],
  ['attw', tarball],
]

process.exitCode = (await checkAll()) ? 0 : 1
if (failedSteps().length > 0) console.log(`\nFailed: ${failedSteps().join('; ')}`)

async function checkAll() {
  if (!(await runSteps([['npm', 'run', '--silent', 'typecheck']]))) return false
  // Most specs wait for agents, so the checks that need only a processor run beside them.
  const checks = [inBackground(sourceChecks)]
  const isBuilt = await runSteps([['node', 'scripts/build.mjs', '--check-api']])
  if (isBuilt) checks.push(inBackground(packageChecks))
  const specsPass = isBuilt && (await runSteps([['jest']]))
  const failures = (await Promise.all(checks)).join('')
  process.stdout.write(failures)
  if (isBuilt) printLeftOut()
  return specsPass && failures === ''
}

/**
 * Returns the output of the steps if one fails, and otherwise an empty string.
 * @param {Step[]} steps
 */
async function inBackground(steps) {
  let output = ''
  return (await runSteps(steps, (text) => (output += text))) ? '' : output
}

function printLeftOut() {
  const lines = [
    process.platform !== 'linux' && 'the specs that need Linux, such as those of hosts and /proc.',
    process.platform === 'win32' &&
      "the specs that need Unix's shell, signals or files, such as those of jobs.",
    missing.length > 0 && `the checks that need ${missing.join(', ')}. CONTRIBUTING.md says what to install.`,
  ]
  for (const line of lines) if (line) console.log(`Skipped: ${line}`)
}
