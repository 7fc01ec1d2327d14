import { join } from 'node:path'
import { BUILD_SPEC_TIMEOUT, runToEnd } from '../support/run/run-to-end'

jest.setTimeout(BUILD_SPEC_TIMEOUT)

it('jest loads its configuration without a warning', () => {
  const args = ['node_modules/jest/bin/jest.js', '--showConfig']
  const result = runToEnd(process.execPath, args, { cwd: join(__dirname, '../..') })
  expect(result).toMatchObject({ status: 0, stderr: '' })
})
