import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

const root = join(__dirname, '../..')

it('without Serf, npm test skips the specs that need it, and runs the others', () => {
  const env = { ...process.env, SERF_BIN: '/nowhere/serf', MISSING_PROGRAMS: 'serf', AGENTS: undefined }
  const args = ['node_modules/jest/bin/jest.js', '--json', 'spec/connection/stats.spec.ts']
  const { stdout } = spawnSync(process.execPath, args, { cwd: root, env, encoding: 'utf8' })
  const result = JSON.parse(stdout) as Record<string, unknown>
  expect(result).toMatchObject({ success: true, numFailedTests: 0 })
  expect(result['numPendingTests']).toBeGreaterThan(0)
  expect(result['numPassedTests']).toBeGreaterThan(0)
})
