import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { fromPage } from '../support/hosts/manual'
import { packedFolder } from '../support/run/packed'

const MOCK_CLOCK = fromPage('testing-faults.md', /`(t\.mock\.method\([^`]+)`/)

/** Runs this as the body of a test of `node:test`. Rejects if that test fails. */
async function runTest(body: string): Promise<string> {
  const code = `
    import assert from 'node:assert/strict'
    import { test } from 'node:test'
    import { filter, firstValueFrom } from 'rxjs'
    import { createClient } from 'serfx'
    import { TestAgent } from 'serfx/testing'
    test('the service', async (t) => { ${body} })`
  const args = ['--test-reporter=tap', '--input-type=module', '--eval', code]
  return (await promisify(execFile)(process.execPath, args, { cwd: packedFolder(), timeout: 50_000 })).stdout
}

it.each(['', '{ now: Date.now() }', "{ apis: ['setTimeout', 'setInterval', 'Date'] }"])(
  "with the manual's clock, a command times out exactly when mock.timers.enable(%s) says",
  async (options) => {
    const output = await runTest(`
      t.mock.timers.enable(${options})
      ${MOCK_CLOCK}
      await using agent = await TestAgent.start()
      using client = createClient({ host: agent.host, port: agent.port, authKey: '' })
      using other = createClient({ host: agent.host, port: agent.port, authKey: '' })
      agent.faults.every('members').silence()
      const arrived = firstValueFrom(agent.requests$.pipe(filter(({ command }) => command === 'members')))
      let code
      const ended = firstValueFrom(client.members()).catch((error) => (code = error.code))
      await arrived
      t.mock.timers.tick(9_999)
      await firstValueFrom(other.stats()) // takes several turns of the event loop
      assert.equal(code, undefined)
      t.mock.timers.tick(1)
      assert.equal(await ended, 'TIMEOUT')`)
    expect(output).toContain('ok 1 - the service')
  },
)
