import { copyFileSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { needs } from '../support/run/needs'
import { runFolder } from '../support/run/run-folder'
import { BUILD_SPEC_TIMEOUT, runToEnd } from '../support/run/run-to-end'

const root = join(__dirname, '../..')
const VARIABLES = { SERF_RPC_ADDR: 'not-an-address:port', SERF_RPC_AUTH: 'my-own-key', SERF_BIN: 'my-serf' }

jest.setTimeout(BUILD_SPEC_TIMEOUT)

const runAsUser = (program: string, ...args: string[]) =>
  runToEnd(program, args, { cwd: root, env: { ...process.env, ...VARIABLES } })

describe("the address and the key of the user's own agent", () => {
  it('do not reach the specs', () => {
    const args = ['node_modules/jest/bin/jest.js', '--json', '--testMatch', '**/own-agent.ts']
    const { stdout } = runAsUser(process.execPath, ...args)
    expect(JSON.parse(stdout)).toMatchObject({ numPassedTests: 2, testResults: [{ message: '' }] })
  })

  needs('linux').it('do not reach the programs of scripts/try-runtimes', () => {
    const scripts = join(mkdtempSync(join(runFolder(), 'try-runtimes-')), 'scripts')
    mkdirSync(scripts)
    copyFileSync(join(root, 'scripts/try-runtimes'), join(scripts, 'try-runtimes'))
    // Its first step fails here, because the others take ten minutes and need npm's registry.
    const setup = '#!/bin/sh\necho "${SERF_RPC_ADDR-unset} ${SERF_RPC_AUTH-unset} $SERF_BIN"; exit 1\n'
    writeFileSync(join(scripts, 'setup'), setup, { mode: 0o755 })
    expect(runAsUser(join(scripts, 'try-runtimes')).stdout).toBe('unset unset my-serf\n')
  })
})
