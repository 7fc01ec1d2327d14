import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

// Only Node 22 and later can fail here, because Node 20 does not try to load TypeScript itself.
it('jest loads its configuration without a warning', () => {
  const args = ['node_modules/jest/bin/jest.js', '--showConfig']
  const result = spawnSync(process.execPath, args, { cwd: join(__dirname, '../..'), encoding: 'utf8' })
  expect(result).toMatchObject({ status: 0, stderr: '' })
})
