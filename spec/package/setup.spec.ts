import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import which from 'which'
import { needs } from '../support/run/needs'

const { it, describe } = needs('unix')

/** Programs that stand in for Debian's, and write down what changes the machine. */
const PROGRAMS = {
  id: 'echo 0',
  'apt-get': 'echo "apt-get $*" >>"$CALLS"; [ "$1" != download ] || : >"$2_1.0_amd64.deb"',
  'dpkg-deb':
    'if [ "$1" = --field ]; then echo libc6; else /bin/mkdir -p "$3/usr/bin"; : >"$3/usr/bin/serf"; fi',
  install: 'echo "install $*" >>"$CALLS"',
}

/** Runs scripts/setup with only these programs and `PROGRAMS` in its PATH. `undefined` leaves one out. */
function setup(args: string[], programs: Record<string, string | undefined> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'serfx-setup-'))
  for (const [name, script] of Object.entries<string | undefined>({ ...PROGRAMS, ...programs }))
    if (script !== undefined) writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  for (const name of ['mktemp', 'rm', 'sed']) symlinkSync(which.sync(name), join(folder, name))
  const env = { PATH: folder, CALLS: join(folder, 'calls') }
  writeFileSync(env.CALLS, '')
  const { status, stdout, stderr } = spawnSync(join(__dirname, '../../scripts/setup'), args, {
    env,
    encoding: 'utf8',
  })
  const calls = readFileSync(env.CALLS, 'utf8').split('\n').slice(0, -1)
  rmSync(folder, { recursive: true })
  return { status, stdout, stderr, calls }
}

const INSTALL_SERF = [
  'apt-get update',
  'apt-get download serf',
  'apt-get satisfy -y libc6',
  'install -D serf/usr/bin/serf /usr/local/bin/serf',
]

it('scripts/setup installs the program serf, but not the package, which would start an agent', () => {
  expect(setup(['serf'])).toMatchObject({ status: 0, calls: INSTALL_SERF })
})

describe('on a machine that allows no namespaces', () => {
  const programs = { unshare: 'exit 1', haproxy: '', shellcheck: '', chromium: '' }

  it('scripts/setup --missing lists them, so that npm test skips the specs on hosts', () => {
    expect(setup(['--missing'], programs)).toMatchObject({ status: 0, stdout: 'serf namespaces\n' })
  })

  it('scripts/setup installs the programs and then fails, so that CI does not skip these specs', () => {
    const stderr = expect.stringContaining('cannot make namespaces')
    expect(setup([], programs)).toMatchObject({ status: 1, stderr, calls: INSTALL_SERF })
    expect(setup([], { ...programs, serf: '' })).toMatchObject({ status: 1, stderr, calls: [] })
  })
})

describe('on macOS', () => {
  const programs = { 'apt-get': undefined, brew: 'exit 1' }

  it('scripts/setup says what to install with Homebrew, which has no chromium that works', () => {
    const { status, stderr } = setup([], programs)
    expect(status).toBe(1)
    // The script also looks in these folders, whatever its PATH is.
    const haproxy = which.sync('haproxy', { path: '/usr/sbin:/sbin', nothrow: true }) ? '' : 'haproxy '
    expect(stderr).toContain(`brew install serf ${haproxy}shellcheck\n`)
    expect(stderr).toContain('CHROMIUM_BIN')
  })

  it('scripts/setup does not name Homebrew if only chromium is missing', () => {
    expect(setup(['chromium'], programs).stderr).toMatch(/^setup: not found: chromium\. For the browser.*\n$/)
  })
})
