import type { Observable } from 'rxjs'
import { type Client, connect, createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { freePort } from '../support/agents/free-port'
import { failureOf } from '../support/observe/failure'

const COMMANDS: [string, (client: Client) => Observable<unknown>][] = [
  ['event', (client) => client.event('deploy')],
  ['join', (client) => client.join([])],
  ['query', (client) => client.query('load')],
  ['tags', (client) => client.tags({ role: 'web' })],
  ['stream', (client) => client.stream()],
]

it.each(COMMANDS)(
  '%s has notSent and its own name if the key is rejected, each time',
  async (name, command) => {
    await using agent = await TestAgent.start({ authKey: 'right' })
    using client = createClient({ port: agent.port, authKey: 'wrong' })
    for (let round = 0; round < 2; round++) {
      const error = await failureOf(command(client))
      expect(error).toMatchObject({ code: 'INVALID_AUTH_TOKEN', notSent: true })
      expect(error.message).toMatch(new RegExp(`^${name}: `))
    }
  },
)

it.each<[string, (client: Client) => Observable<unknown>]>([
  ['query', (client) => client.query('load', '', { until: 'everyone' })],
  ['queryProgress', (client) => client.queryProgress('load', '', { filterNodes: ['a'] })],
  ['ask', (client) => client.ask('a', 'load')],
  ['reachability', (client) => client.reachability()],
])('%s has notSent if it fails while it finds out whom to ask', async (_, command) => {
  await using agent = await TestAgent.start()
  using client = createClient({ port: agent.port, authKey: '' })
  for (const step of ['members', 'members-filtered'] as const) agent.faults.every(step).reply({ error: 'no' })
  expect(await failureOf(command(client))).toMatchObject({ code: 'AGENT_ERROR', notSent: true })
})

it('connect(use) has notSent if it cannot connect', async () => {
  const options = { host: '127.0.0.1', port: await freePort() }
  const error = await failureOf(connect(options, (connection) => connection.event('deploy')))
  expect(error).toMatchObject({ code: 'ECONNREFUSED', notSent: true })
})
