import { join } from 'node:path'
import { BUILD_SPEC_TIMEOUT, runToEnd } from '../support/run/run-to-end'

const root = join(__dirname, '../..')

jest.setTimeout(BUILD_SPEC_TIMEOUT)

function jestWithoutSerf(...words: string[]): Record<string, unknown> {
  const env = { ...process.env, SERF_BIN: '/nowhere/serf', MISSING_PROGRAMS: 'serf', AGENTS: undefined }
  const args = ['node_modules/jest/bin/jest.js', '--json', ...words]
  const { stdout } = runToEnd(process.execPath, args, { cwd: root, env })
  return JSON.parse(stdout) as Record<string, unknown>
}

it('without Serf, npm test skips the specs that need it, and runs the others', () => {
  const result = jestWithoutSerf('spec/connection/stats.spec.ts')
  expect(result).toMatchObject({ success: true, numFailedTests: 0 })
  expect(result['numPendingTests']).toBeGreaterThan(0)
  expect(result['numPassedTests']).toBeGreaterThan(0)
})

it('a failed assertion still fails if afterEach or a disposal then misses Serf', () => {
  const assertionResults = [
    { title: 'has a wrong assertion', status: 'failed' },
    { title: 'needs Serf', status: 'pending' },
    { title: 'has a wrong assertion, and a disposal that needs Serf', status: 'failed' },
  ]
  expect(jestWithoutSerf('--testMatch', '**/cleanup-needs-serf.ts')).toMatchObject({
    success: false,
    testResults: [{ assertionResults }],
  })
})
