import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { npm } from '../support/run/npm'
import { runFolder } from '../support/run/run-folder'
import { BUILD_SPEC_TIMEOUT } from '../support/run/run-to-end'

jest.setTimeout(BUILD_SPEC_TIMEOUT)

/** Runs the script that `npm ci` runs in a clone. Node reports this version to it, but not to npm itself. */
function prepareWith(version: string) {
  const preload = join(runFolder(), `node-${version}.cjs`)
  writeFileSync(
    preload,
    `if (process.argv[1].endsWith('.mjs')) {
      Object.defineProperty(process, 'version', { value: 'v${version}' })
      Object.defineProperty(process.versions, 'node', { value: '${version}' })
    }`,
  )
  // Debian sid's npm prints a deprecation warning of its own.
  const variables = { NODE_OPTIONS: `--no-deprecation --require ${JSON.stringify(preload)}` }
  return npm(['run', '--silent', 'preprepare'], join(__dirname, '../..'), variables)
}

it.each(['12.22.9', '18.19.1', '25.9.0'])(
  'npm ci fails under Node %s, and names the Node that it needs',
  (version) => {
    expect(() => prepareWith(version)).toThrow(`needs Node 26 or later. This is v${version}.`)
  },
)

it.each(['26.0.0', '100.0.0'])('npm ci accepts Node %s', (version) => {
  expect(prepareWith(version).stderr).toBe('')
})
