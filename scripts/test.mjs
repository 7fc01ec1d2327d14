// Runs the checks that must hold before a change lands:
//   npm test             the quick ones, which need only Serf
//   npm run test:rest    the others
//   npm run test:all     both
// It skips the specs that need another system, a program that is not installed, or namespaces that this machine does
// not allow, and says so.
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { installPrograms, missingPrograms } from './programs.mjs'
import { remove } from './remove.mjs'
import { failedSteps, runSteps, stopSteps } from './steps.mjs'

/** @typedef {import('./steps.mjs').Step} Step */

/** The folders of spec/ that `npm test` leaves out. All others belong to the library. */
const OTHER_FOLDERS = ['dashboard', 'docs', 'examples', 'hosts', 'package', 'random']

const withLibrary = !process.argv.includes('--rest')
const withRest = !withLibrary || process.argv.includes('--all')

process.chdir(join(import.meta.dirname, '..'))
const programs = withRest ? [] : ['serf'] // An empty list means all.
installPrograms(...programs)
const missing = missingPrograms(...programs)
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
  ['npm', 'run', '--silent', 'lint'],
]
/** @type {Step[]} */
const otherChecks = [
  ...(missing.includes('shellcheck') ? [] : shellChecks),
  ['npm', 'run', '--silent', 'docs'],
]
/** @type {Step[]} */
const packageChecks = [
  ['npm', 'pack', '--silent', '--ignore-scripts', '--pack-destination', work],
  ['publint', '--strict', tarball],
  ['attw', tarball],
]

process.exitCode = (await check()) ? 0 : 1
if (failedSteps().length > 0) console.log(`\nFailed: ${failedSteps().join('; ')}`)

async function check() {
  if (withLibrary && !(await runSteps([['npm', 'run', '--silent', 'typecheck']]))) return false
  // Most specs wait for agents, so the checks that need only a processor run beside them.
  const checks = [inBackground([...(withLibrary ? sourceChecks : []), ...(withRest ? otherChecks : [])])]
  // Without this step, the specs build the package if they need to.
  const canRunSpecs = !withLibrary || (await runSteps([['node', 'scripts/build.mjs', '--check-api']]))
  if (withLibrary && canRunSpecs) checks.push(inBackground(packageChecks))
  const specsPass = canRunSpecs && (await runSteps([['jest', ...specPaths()]]))
  const failures = (await Promise.all(checks)).join('')
  process.stdout.write(failures)
  if (canRunSpecs) printLeftOut()
  return specsPass && failures === ''
}

/** The arguments for jest, which matches a path that begins with `./` only from the root (@jest/pattern, `isMatch`). */
function specPaths() {
  if (withLibrary && withRest) return []
  return readdirSync('spec', { withFileTypes: true })
    .filter(({ name }) => (OTHER_FOLDERS.includes(name) ? withRest : withLibrary))
    .map((entry) => `./spec/${entry.name}${entry.isDirectory() ? '/' : ''}`)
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
  if (withRest) return
  const specs = `the specs in ${OTHER_FOLDERS.join(', ')}`
  console.log(`Left out: ShellCheck, TypeDoc, and ${specs}. To check these too, type: npm run test:all`)
}
