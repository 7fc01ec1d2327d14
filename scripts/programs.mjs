// Finds and installs the programs that the demo and the specs use. scripts/setup does the work, except on Windows,
// which has no shell to run it.
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import which from 'which'

const SETUP = join(import.meta.dirname, 'setup')
const isWindows = process.platform === 'win32'

/**
 * Installs the missing ones of these programs, or says how to do that.
 * @param {string[]} programs Default: all.
 */
export function installPrograms(...programs) {
  if (!isWindows) {
    spawnSync(SETUP, programs, { stdio: 'inherit' })
    return
  }
  const missing = missingPrograms(...programs)
  if (missing.length > 0) console.error(`setup: not found: ${missing.join(' ')}. See CONTRIBUTING.md.`)
}

/** @param {string[]} programs Default: all. */
export function missingPrograms(...programs) {
  if (!isWindows) {
    const { stdout, error } = spawnSync(SETUP, ['--missing', ...programs], { encoding: 'utf8' })
    if (error) throw error
    return stdout.split(/\s+/).filter(Boolean)
  }
  /** @type {Record<string, string | undefined>} */
  const paths = { serf: process.env.SERF_BIN, chromium: process.env.CHROMIUM_BIN }
  const wanted = programs.length > 0 ? programs : ['serf', 'git', 'haproxy', 'shellcheck', 'chromium']
  return wanted.filter((program) => which.sync(paths[program] || program, { nothrow: true }) === null)
}
