/** Tests that follow the manual, on a machine with a real agent at the default address. */
import { transformSync } from 'esbuild'
import { join } from 'node:path'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromManual, fromPage, replaced } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'
import { quote } from '../support/run/quote'

const { it, describe } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** Runs `npm test` beside a real agent. Returns its status and output, and the payloads that the agent got. */
async function npmTest(host: Host, script: string) {
  await host.serf('agent', '-event-handler=user:deploy=cat >>deployed').printed('Serf agent running')
  host.write('package.json', JSON.stringify({ scripts: { test: script } }))
  const tests = host.run(['npm', 'test', '--no-update-notifier'])
  const status = await tests.ended()
  // An agent handles its own events in order, so this one marks the end.
  await host.serf('event', '-coalesce=false', 'deploy', 'end').succeeded()
  await eventually(() => expect(host.read('deployed')).toMatch(/end\n$/))
  const deployed = host.read('deployed').split('\n').slice(0, -2).sort()
  return { status, output: tests.stdout + tests.stderr, deployed }
}

describe('the unit test of "Without an agent", if its code also sends an event,', () => {
  const JEST = quote(join(__dirname, '../../node_modules/jest/bin/jest.js'))

  function runUnitTest(host: Host, test: string) {
    const send = "client.event('deploy', 'unit test')"
    const sending = replaced(test, 'members().pipe(', `members().pipe(delayWhen(() => ${send}), `)
    const { code } = transformSync(`import { delayWhen } from 'rxjs'\n${sending}`, {
      loader: 'ts',
      format: 'cjs',
    })
    host.write('unit.test.js', code)
    host.write(
      'jest.config.json',
      JSON.stringify({ transform: {}, cacheDirectory: 'cache', testTimeout: 60_000 }),
    )
    return npmTest(host, `node ${JEST}`)
  }

  it.concurrent('fails, and the agent gets no event', async () => {
    await using network = await Network.start(1)
    expect(await runUnitTest(network.host(1), fromManual('without-an-agent.test.ts'))).toEqual({
      status: 1,
      output: expect.stringContaining('ECONNREFUSED'),
      deployed: [],
    })
  })

  it.concurrent('would pass and send a real event with a bare createClient()', async () => {
    await using network = await Network.start(1)
    const test = fromManual('without-an-agent.test.ts').replace(/createClient\(.*?\)/, 'createClient()')
    expect(await runUnitTest(network.host(1), test)).toMatchObject({ status: 0, deployed: ['unit test'] })
  })
})

describe('a module and a script that each make a client of their own', () => {
  const MODULE = `
    import { firstValueFrom } from 'rxjs'
    import { createClient } from 'serfx'
    const client = createClient()
    export const deploy = (version) => firstValueFrom(client.event('deploy', version))`

  const SCRIPT = `
    import { events$, respond } from 'serfx/handler'
    import { deploy } from './deploy.mjs'
    events$.pipe(respond(({ text }) => deploy(text).then(() => 'sent'))).subscribe()`

  const TESTS = `
    import { runHandler } from 'serfx/testing'
    import { deploy } from './deploy.mjs'

    async function release(payload, env) {
      const query = { type: 'query', name: 'release', payload }
      const { answer, explanation } = await runHandler('node release.mjs', query, { env, timeout: 60_000 })
      assert.equal(answer?.text, 'sent', explanation)
    }
    test('the module', () => deploy('module'))
    test('the script', () => release('script', {}))
    test('the script with a TestAgent', async (t) => {
      const agent = await TestAgent.start()
      t.after(() => agent.stop())
      await release('simulated', { VARIABLE: agent.host + ':' + agent.port })
    })`

  /** Runs these tests after the first one of testing.md, as the second command of the `test` script. */
  async function runTests(host: Host, beforeRunner: string) {
    const variable = fromPage('testing-scripts.md', /unless you pass\sthe\s`(\w+)`\sof\sa\s\[`TestAgent`\]/)
    const first = replaced(fromManual('test-agent.test.mjs'), 'timeout: 200', 'timeout: 3_000')
    host.write('deploy.mjs', MODULE)
    host.write('release.mjs', SCRIPT)
    host.write('all.test.mjs', first + replaced(TESTS, 'VARIABLE', variable))
    const runner = 'node --test --test-reporter=tap all.test.mjs'
    const result = await npmTest(host, `node --check deploy.mjs && ${beforeRunner} ${runner}`)
    return { ...result, tests: result.output.match(/^(not )?ok \d.*/gm) }
  }

  it.concurrent("fail with the manual's address, while tests with a TestAgent pass", async () => {
    await using network = await Network.start(1)
    const address = fromPage('testing.md', /begin the runner's command in your `test` script with `([^`]+)`/)
    expect(await runTests(network.host(1), address)).toEqual({
      status: 1,
      tests: [
        'ok 1 - asks every node',
        'not ok 2 - the module',
        'not ok 3 - the script',
        'ok 4 - the script with a TestAgent',
      ],
      output: expect.stringMatching(/not ok 2[^]*ECONNREFUSED[^]*not ok 3[^]*ECONNREFUSED/),
      deployed: [],
    })
  })

  it.concurrent(
    'without it, the module sends a real event, but the script has no agent and is told so',
    async () => {
      await using network = await Network.start(1)
      expect(await runTests(network.host(1), '')).toMatchObject({
        tests: [
          'ok 1 - asks every node',
          'ok 2 - the module',
          'not ok 3 - the script',
          'ok 4 - the script with a TestAgent',
        ],
        output: expect.stringContaining('It has no agent: pass the SERF_RPC_ADDR of a TestAgent'),
        deployed: ['module'],
      })
    },
  )
})
