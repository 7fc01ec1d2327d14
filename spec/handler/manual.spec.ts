import { execFile } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type HandlerEvent, runHandler } from 'serfx/testing'
import { replaced } from '../support/hosts/manual'
import { scriptFolder } from '../support/run/packed'
import { scriptCommand } from '../support/run/script-command'
import { snippets } from '../support/run/snippets'

const cwd = scriptFolder('handler')
const all = snippets(join(__dirname, '../..'))

/** Saves the program of the manual that has this reason behind its language. */
function save(file: string, reason: string, edit = (code: string) => code): void {
  const { code = '' } = all.find(({ noRun }) => noRun === reason) ?? {}
  writeFileSync(join(cwd, file), edit(code), { mode: 0o755 })
}

const run = (file: string, event: HandlerEvent) =>
  runHandler(scriptCommand(file), event, { cwd, timeout: 50_000 })

describe('in the manual,', () => {
  it('the script for a user event saves a version, and fails for anything else', async () => {
    save('deploy.mjs', 'an agent starts it for a user event')
    const deploy = (payload: string) => run('deploy.mjs', { type: 'user', name: 'deploy', payload })
    expect(await deploy('v1.2.3\r\n')).toMatchObject({ exitStatus: 0, output: '' })
    expect(await deploy('latest')).toMatchObject({
      exitStatus: 1,
      output: expect.stringContaining('not a version'),
    })
    expect(readFileSync(join(cwd, 'version.txt'), 'utf8')).toBe('v1.2.3')
  })

  it('the script for member events keeps a file for each web server that is up', async () => {
    save('web-servers.mjs', 'an agent starts it for a member event')
    const web = (name: string) => ({ name, addr: '10.0.0.7', tags: { role: 'web' } })
    await run('web-servers.mjs', {
      type: 'member-join',
      members: [web('../a'), web('b'), { name: 'db-1' }],
    })
    await run('web-servers.mjs', { type: 'member-failed', members: [web('b')] })
    expect(readdirSync(join(cwd, 'web-servers'))).toEqual(['..%2Fa.txt'])
    expect(readFileSync(join(cwd, 'web-servers/..%2Fa.txt'), 'utf8')).toBe('10.0.0.7')
  })

  it('the test of a script passes', async () => {
    save('upcase.test.mjs', 'it tests upcase.mjs', (code) =>
      // A busy machine can need more than the default of 10 s to start Node.
      replaced(
        replaced(code, './upcase.mjs', scriptCommand('upcase.mjs')),
        "'foo' }",
        "'foo' }, { timeout: 50_000 }",
      ),
    )
    const words = ['--test', '--test-reporter=tap', 'upcase.test.mjs']
    const { stdout } = await promisify(execFile)(process.execPath, words, { cwd })
    expect(stdout).toContain('ok 1 - answers in upper case')
  })
})
