import { createClient, type EventFilter } from 'serfx'
import { SerfAgent } from '../support/agents/serf-agent'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { recordWarnings } from '../support/observe/warnings'
import { virtualClient } from '../support/peers/virtual-client'
import { until } from '../support/time/until'

// A process prints each warning only once, so no two specs here have a script with the same filter.

function beside(script: string, options = {}) {
  const setUp = virtualClient(options)
  setUp.agent.answers.set('stats', () => ({ body: { event_handlers: { [script]: 'handler.sh' } } }))
  return setUp
}

it('a program gets its events, and one warning with the filter of the script', async () => {
  using warnings = recordWarnings()
  await using agent = await SerfAgent.start({ config: { event_handlers: ['user:backup=exit 0'] } })
  using client = createClient({ port: agent.port, authKey: '' })
  const streams = [
    client.stream('user'),
    client.stream('user'),
    client.stream('user:backup', 'user:other'),
  ].map(observe)
  await until('the warning', () => warnings.messages.length > 0)
  await valueOf(client.event('other'))
  for (const stream of streams) expect(await stream.find('the event')).toMatchObject({ name: 'other' })
  expect(warnings.messages).toEqual([expect.stringContaining('has a script for "user:backup"')])
})

it.each<[string, EventFilter[], string]>([
  ['*:', ['member-join'], '"*"'],
  ['user:', ['user:deploy'], '"user"'],
  ['user:a', ['user'], '"user:a"'],
  ['user:b', ['*'], '"user:b"'],
  ['query:c:d', ['user', 'query:c:d'], '"query:c:d"'],
  ['member-failed:', ['member-join', 'member-failed'], '"member-failed"'],
])('the script %s beside the stream %j causes a warning', async (script, filters, named) => {
  using warnings = recordWarnings()
  const { client, clock } = beside(script)
  const stream = observe(client.stream(filters))
  await clock.pass(0)
  expect(warnings.messages).toEqual([expect.stringContaining(named)])
  expect(stream.ended).toBe(false)
})

it.each<[string, EventFilter[]]>([
  ['user:deploy-2', ['user:deploy']],
  ['user:e', ['user:e:f']],
  ['query:', ['user', 'member-join']],
  ['query:deploy', ['user:deploy']],
])('the script %s beside the stream %j causes none', async (script, filters) => {
  using warnings = recordWarnings()
  const { agent, client, clock } = beside(script)
  observe(client.stream(filters))
  observe(client.membership())
  await clock.pass(0)
  expect([warnings.messages, agent.asked('stats').length]).toEqual([[], 1])
})

it('the stats goes behind the streams and the waiting commands, once for a connection', async () => {
  const { agent, client, clock } = beside('member-reap:')
  observe(client.stream('user'))
  observe(client.members())
  observe(client.stream('query'))
  observe(client.event('first'))
  await clock.pass(0)
  observe(client.stream('member-join'))
  await clock.pass(60_000)
  expect(agent.commands).toEqual(['handshake', 'stream', 'members', 'stream', 'event', 'stats', 'stream'])
})

it('a script that a restart adds causes one warning', async () => {
  using warnings = recordWarnings()
  const { agent, client, clock } = virtualClient()
  observe(client.stream('user'))
  async function restartWith(...scripts: string[]) {
    const event_handlers = Object.fromEntries(scripts.map((script) => [script, 'handler.sh']))
    agent.answers.set('stats', () => ({ body: { event_handlers } }))
    agent.drop()
    await clock.pass(60_000)
  }
  await clock.pass(0)
  await restartWith('query:other')
  expect(warnings.messages).toEqual([])

  await restartWith('user:added', 'user:second')
  await restartWith('user:second', 'user:added') // An agent lists its scripts in any order.
  expect(warnings.messages).toEqual([expect.stringContaining('"user:added"')])
})

it('a stats that times out is not repeated, and the stream goes on', async () => {
  const { agent, client, clock } = beside('member-reap:', { timeout: 500 })
  agent.silent.add('stats')
  const stream = observe(client.stream('user'))
  await clock.pass(5_000)
  expect([agent.asked('stats').length, stream.ended]).toEqual([1, false])
})

it('a stats that the agent refuses causes no warning', async () => {
  using warnings = recordWarnings()
  const { agent, client, clock } = virtualClient()
  agent.answers.set('stats', () => ({ error: 'out of order' }))
  const stream = observe(client.stream())
  await clock.pass(0)
  expect([warnings.messages, stream.ended]).toEqual([[], false])
})

it('a membership that a drain refuses reads no members, although the scripts are known', async () => {
  const { agent, client, clock } = beside('member-update:')
  observe(client.stream('user'))
  await clock.pass(0)
  observe(client.drain())
  observe(client.members()) // Its write comes before the refusal.
  const late = observe(client.membership())
  await clock.pass(0)
  expect([late.values, late.error, agent.asked('members').length]).toMatchObject([[], { code: 'CLOSED' }, 1])
})

it('a stream that has failed causes no warning when the client connects later', async () => {
  using warnings = recordWarnings()
  const { agent, client, clock } = beside('user:failed')
  agent.refusing = true
  const stream = observe(client.stream('user'))
  await clock.pass(1_000)
  expect(stream.error).toMatchObject({ code: 'ECONNREFUSED' })

  agent.refusing = false
  observe(client.members())
  await clock.pass(1_000)
  expect([warnings.messages, agent.commands]).toEqual([[], ['handshake', 'members']])
})

it('the check lasts until the last subscriber has left', async () => {
  using warnings = recordWarnings()
  const { agent, client, clock } = beside('user:late')
  const [first, second] = [observe(client.stream('user')), observe(client.stream('user'))]
  first.unsubscribe()
  await clock.pass(0)
  expect(warnings.messages).toEqual([expect.stringContaining('"user:late"')])
  second.unsubscribe()

  agent.silent.add('stats')
  agent.drop()
  const third = observe(client.stream('user'))
  await clock.pass(1_000)
  third.unsubscribe()
  await clock.pass(0)
  expect(clock.due({ held: true })).toEqual([])
})
