import { promisify } from 'node:util'
import { firstValueFrom, Subject } from 'rxjs'
import { observe } from '../support/observe/recording'
import { virtualClient } from '../support/peers/virtual-client'

/** A client of an agent in memory that has scripts with these keys. A spec may change `state`. */
function beside(scripts: string[], size = 2) {
  const setUp = virtualClient()
  const { agent } = setUp
  const state = { scripts, status: 'alive', tags: {} }
  const members = () =>
    Array.from({ length: size }, (_, index) => ({ Name: `m${index}`, Status: state.status }))
  agent.answers.set('members', () => ({ body: { Members: members() } }))
  agent.answers.set('stats', () => {
    const event_handlers = Object.fromEntries(state.scripts.map((key) => [key, 'handler.sh']))
    return { body: { agent: { name: 'm0' }, tags: state.tags, event_handlers } }
  })
  agent.answers.set('tags', ({ body }) => {
    state.tags = (body as { Tags: object }).Tags
    return {}
  })
  /** The filters of the streams that can deliver events. */
  const streams = () =>
    agent
      .asked('stream')
      .map(({ body }) => (body as { Type: string }).Type.replace(/^member-.*/, 'members'))
      .filter((filter) => !filter.startsWith('query:_serf_'))
  return { ...setUp, state, streams }
}

it.each([
  [[], ['members', 'query:keep-tags']],
  [
    ['user:', 'query:keep', 'query:keep-tags-2'],
    ['members', 'query:keep-tags'],
  ],
  [['member-reap:'], ['query:keep-tags']],
  [['query:'], ['members']],
  [['query:keep-tags'], ['members']],
  [['*:'], []],
])('beside the scripts %j, membership, lookup and keepTags only stream %j', async (scripts, expected) => {
  const { client, clock, streams } = beside(scripts)
  observe(client.membership())
  observe(client.keepTags({ role: 'web' }))
  await expect(promisify(client.lookup)('nobody.node.serf')).rejects.toMatchObject({ code: 'ENOTFOUND' })
  await clock.pass(5_000)
  expect(streams()).toEqual(expected)
})

it.each([
  [2, {}, 1_000],
  [2, { resync: 0 }, 1_000],
  [4_000, {}, 2_000],
  [12_000, { resync: 0 }, 5_000],
])('membership of %d members with %j reads the list every %d ms', async (size, options, interval) => {
  const { agent, client, clock, state } = beside(['member-update:'], size)
  const maps = observe(client.membership(options))
  await clock.pass(1_000)
  const before = agent.asked('members').length
  state.status = 'failed'
  await clock.pass(interval)
  expect(maps.values.at(-1)?.get('m1')?.status).toBe('failed')
  await clock.pass(2 * interval)
  expect(agent.asked('members')).toHaveLength(before + 3)
})

it('asks for the scripts once on each connection, before it opens a stream again', async () => {
  const { agent, client, clock, state, streams } = beside([])
  for (let count = 0; count < 3; count++) await firstValueFrom(client.membership())
  const maps = observe(client.membership())
  await clock.pass(1_000)
  expect([agent.asked('stats').length, streams()]).toEqual([1, ['members']])

  state.scripts = ['*:']
  agent.drop()
  await clock.pass(1_000)
  state.status = 'failed'
  await clock.pass(1_000)
  expect(maps.values.at(-1)?.get('m1')?.status).toBe('failed')
  expect([agent.asked('stats').length, streams()]).toEqual([2, ['members']])

  state.scripts = []
  agent.drop()
  await clock.pass(1_000)
  expect([agent.asked('stats').length, streams()]).toEqual([3, ['members', 'members']])
})

it('opens no stream if the agent does not say which scripts it has', async () => {
  const { agent, client, clock, state, streams } = beside([])
  agent.answers.set('stats', () => ({ error: 'refused' }))
  const maps = observe(client.membership())
  await clock.pass(100)
  state.status = 'failed'
  await clock.pass(1_000)
  expect(maps.values.at(-1)?.get('m1')?.status).toBe('failed')
  expect(streams()).toEqual([])
})

it.each([
  [[], 1],
  [['query:'], 0],
])('keepTags beside the scripts %j sends %d queries before it removes its tags', async (scripts, count) => {
  const { agent, client, clock, state } = beside(scripts)
  const until = new Subject<void>()
  const kept = observe(client.keepTags({ role: 'web' }, { until }))
  await kept.reaches(1)
  until.next()
  await clock.pass(0)
  for (const { connection, seq } of agent.asked('query')) connection.reply(seq, { Type: 'done' })
  await kept.ends()
  expect([agent.asked('query').length, state.tags]).toEqual([count, {}])
})
