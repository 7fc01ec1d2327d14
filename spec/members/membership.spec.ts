import { firstValueFrom } from 'rxjs'
import { createClient, type Member, type MembershipOptions } from 'serfx'
import { memberOf } from '../support/agents/member-of'
import { SerfAgent } from '../support/agents/serf-agent'
import { startCluster } from '../support/agents/cluster'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { virtualClient } from '../support/peers/virtual-client'
import { TO_FIND_FAILED, until } from '../support/time/until'

it('membership shows what a real agent lists, while members change, fail, are reaped, leave and return', async () => {
  const agents = await startCluster({ name: 'a' }, { name: 'b' }, { name: 'c' })
  const [first, second, third] = agents as [SerfAgent, SerfAgent, SerfAgent]
  try {
    using client = createClient({ port: first.port, reconnect: { initialDelay: 10, maxDelay: 50 } })
    using other = createClient({ port: second.port })
    const gaps = observe(client.gaps$)
    const maps = observe(client.membership())
    const latest = () => maps.values.at(-1)
    const shows = (what: string, condition: (members: ReadonlyMap<string, Member>) => boolean) =>
      until(`it shows ${what}`, () => condition(latest() ?? new Map()), TO_FIND_FAILED)
    await shows('all', (members) => members.size === 3)
    const [before] = maps.values

    await valueOf(other.tags({ role: 'db' }))
    await shows('the tag', (members) => members.get('b')?.tags['role'] === 'db')
    expect(before?.get('b')?.tags).toEqual({})
    expect(latest()?.get('c')).toBe(before?.get('c'))

    await third.stop()
    await shows('the failure', (members) => members.get('c')?.status === 'failed')
    await valueOf(client.forceLeave('c', { prune: true }))
    await shows('no reaped member', (members) => !members.has('c'))
    await valueOf(other.leave())
    await valueOf(client.forceLeave('b')) // The last message of b may have been lost.
    await shows('the leave', (members) => members.get('b')?.status === 'left')

    const returned = await SerfAgent.start({ name: 'b', profile: 'lan' })
    agents.push(returned)
    const port = Number(returned.gossip.split(':')[1])
    const rejoins = async () => {
      // News can get lost in gossip. A join exchanges all that both know.
      await valueOf(client.join(returned.gossip))
      const b = latest()?.get('b')
      return b?.status === 'alive' && b.port === port
    }
    await until('it shows the return to another port', rejoins, TO_FIND_FAILED)

    agents[0] = await first.restarted()
    await until('the client is connected again', () => gaps.values.length === 1)
    expect(latest()?.get('b')?.status).toBe('alive')
    await until('it shows the members after a restart of the agent', async () => {
      await rejoins()
      return latest()?.size === 2
    })
    expect(maps.error).toBeUndefined()
  } finally {
    await Promise.allSettled(agents.map((agent) => agent.stop()))
  }
}, 240_000)

it('membership gives the last known members if a real agent has restarted, and is down before it has sent a list', async () => {
  await using agent = await SerfAgent.start({ name: 'a' })
  using client = createClient({ port: agent.port, reconnect: { initialDelay: 10, maxDelay: 50 } })
  const names = async () => [...(await firstValueFrom(client.membership({ rejoinGrace: 0 }))).keys()]
  const gaps = observe(client.gaps$)
  const statuses = observe(client.status$)
  observe(client.stream('user')) // So that the client reconnects without reading the list.
  expect(await names()).toEqual(['a'])

  await using restarted = await agent.restarted()
  await until('the client is connected again', () => gaps.values.length > 0)
  await restarted.stop()
  await until('the connection is lost', () => statuses.values.at(-1) === 'reconnecting')
  expect(await names()).toEqual(['a'])
})

/** A member with Serf's names of its fields. */
const asSent = ({ addr, ...member }: Member) =>
  Object.fromEntries(
    Object.entries({ ...member, addr: Buffer.from(addr.split('.').map(Number)) }).map(([field, value]) => [
      field.replace(/^./, (letter) => letter.toUpperCase()),
      value,
    ]),
  )

/** A membership of an agent that lists one alive member for each letter. */
function following(names: string, options: MembershipOptions = {}) {
  const { agent, client, clock } = virtualClient()
  const listed = Array.from(names, (name) => memberOf(name))
  agent.answers.set('members', () => ({ body: { Members: listed.map(asSent) } }))
  const maps = observe(client.membership(options))
  return {
    ...{ agent, client, clock, maps },
    /** Changes what the agent lists. No event says so. */
    lists: (...members: Member[]) => void listed.splice(0, listed.length, ...members),
    event: () => agent.emit({ Event: 'member-update', Members: [] }),
    readings: () => agent.asked('members').length,
    shown: () => [...(maps.values.at(-1)?.keys() ?? [])].join(''),
  }
}

describe('membership', () => {
  it('reads the list again after an event that arrives while it reads', async () => {
    const { agent, clock, event, maps, readings } = following('a')
    await clock.pass(1_000)
    const before = readings()
    agent.silent.add('members')
    for (let count = 0; count < 2; count++) {
      event()
      await clock.pass(1_000)
    }
    expect(readings()).toBe(before + 1)
    agent.silent.clear()
    const waiting = agent.asked('members').at(-1)
    waiting?.connection.reply(waiting.seq, { Members: [] })
    await clock.pass(1_000)
    expect(readings()).toBe(before + 2)
    expect(maps.values.map(({ size }) => size)).toEqual([1, 0, 1])
  })

  it('emits at most one map per 50 ms', async () => {
    const { clock, event, lists, maps } = following('a')
    await clock.pass(0)
    for (let change = 1; change <= 100; change++) {
      lists(memberOf('a', { port: change }))
      event()
      await clock.pass(10)
    }
    expect(maps.values).toHaveLength(1 + 1_000 / 50)
  })

  it.each<[string, MembershipOptions, number]>([
    ['ab', {}, 5_000],
    ['ab', { resync: 1_000 }, 1_000],
    ['a', {}, 60_000],
    ['a', { resync: 300_000 }, 300_000],
  ])(
    'of the members %s with %j reads the list after %d ms without an event',
    async (names, options, time) => {
      const { clock, readings } = following(names, options)
      await clock.pass(50 + time - 1)
      expect(readings()).toBe(1)
      await clock.pass(1)
      expect(readings()).toBe(2)
    },
  )

  it('with resync: 0 reads the list only after events', async () => {
    const { clock, event, readings } = following('ab', { resync: 0 })
    await clock.pass(1_000_000)
    expect(readings()).toBe(1)
    event()
    await clock.pass(0)
    expect(readings()).toBe(2)
  })

  it('keeps the place of each member, and the object of each that has not changed', async () => {
    const { clock, lists, maps, shown } = following('abc')
    await clock.pass(0)
    const [first] = maps.values
    lists(memberOf('c'), memberOf('b'), memberOf('a'))
    await clock.pass(6_000)
    expect(maps.values).toHaveLength(1)
    lists(memberOf('d'), memberOf('c', { status: 'failed' }), memberOf('a'))
    await clock.pass(6_000)
    expect(shown()).toBe('acd')
    expect(maps.values.at(-1)?.get('a')).toBe(first?.get('a'))
    expect([...(first?.keys() ?? [])]).toEqual(['a', 'b', 'c'])
  })

  it.each<Partial<Member>>([
    { status: 'failed' },
    { tags: { role: 'web' } },
    { addr: '10.0.0.9' },
    { port: 1 },
    { protocolCur: 4 },
    { delegateMax: 9 },
  ])('notices that a member has changed: %j', async (change) => {
    const { clock, lists, maps } = following('ab')
    await clock.pass(0)
    lists(memberOf('a', change), memberOf('b'))
    await clock.pass(6_000)
    expect(maps.values.at(-1)?.get('a')).toEqual(memberOf('a', change))
  })

  it.each([10_000, 2_500, 0])(
    'keeps alive members for a rejoinGrace of %d ms after a reconnect, then follows the list',
    async (rejoinGrace) => {
      const { agent, clock, lists, shown } = following('abc', { resync: 0, rejoinGrace })
      lists(memberOf('a'), memberOf('b'), memberOf('c'), memberOf('d', { status: 'failed' }))
      await clock.pass(20_000)
      lists(memberOf('a'), memberOf('c', { status: 'failed' }))
      agent.drop()
      await clock.pass(100) // the pause before it reconnects
      if (rejoinGrace > 0) {
        await clock.pass(rejoinGrace - 1)
        expect(shown()).toBe('abc')
      }
      await clock.pass(50)
      expect(shown()).toBe('ac')
    },
  )

  it('keeps them also for a program that subscribes for each request', async () => {
    const { agent, client, clock, lists, maps } = following('abc')
    const names = async () => [...(await firstValueFrom(client.membership())).keys()].join('')
    await clock.pass(0)
    maps.unsubscribe()
    lists(memberOf('a'))
    agent.drop()
    await clock.pass(10_099)
    expect(await names()).toBe('abc')
    await clock.pass(1)
    expect(await names()).toBe('a')
  })

  it.each([
    [5_000, 'abc'],
    [5_001, 'a'],
  ])('whose last subscriber has left %d ms before a restart shows %s', async (pause, expected) => {
    const { agent, client, clock, lists, maps } = following('abc')
    await clock.pass(60_000)
    maps.unsubscribe()
    await clock.pass(pause)
    lists(memberOf('a'))
    agent.drop()
    await clock.pass(1_000)
    expect([...(await firstValueFrom(client.membership())).keys()].join('')).toBe(expected)
  })

  it.each(['a', 'ab'])('that was idle shows only what the agent lists then: %s', async (names) => {
    const { client, clock, lists, maps } = following('abc')
    await clock.pass(0)
    maps.unsubscribe()
    await clock.pass(120_000)
    lists(...Array.from(names, (name) => memberOf(name)))
    expect([...(await firstValueFrom(client.membership())).keys()].join('')).toBe(names)
  })

  it('removes a member at once that the agent has listed after the reconnect, and then no longer', async () => {
    const { agent, clock, event, lists, shown } = following('abc')
    await clock.pass(0)
    agent.drop()
    await clock.pass(1_000)
    lists(memberOf('a'), memberOf('b'))
    event()
    await clock.pass(100)
    expect(shown()).toBe('ab')
  })

  it.each([
    [2_000, 'abc'],
    [20_000, 'a'],
  ])('after a second restart that comes %d ms after the first, shows %s', async (pause, expected) => {
    const { agent, client, clock, lists, maps } = following('abc')
    await clock.pass(0)
    maps.unsubscribe()
    lists(memberOf('a'))
    agent.drop()
    await clock.pass(pause)
    agent.refusing = true
    agent.drop()
    await clock.pass(30_000)
    agent.refusing = false
    await clock.pass(4_000)
    expect([...(await firstValueFrom(client.membership())).keys()].join('')).toBe(expected)
  })

  it.each([
    ['has lost its connection', 0, 'abc'],
    ['was idle', 120_000, 'ac'],
  ])(
    'gives a new subscriber the last known members if the agent is down and the client %s',
    async (_, idle, afterwards) => {
      const { agent, client, clock, lists, maps } = following('ab')
      await clock.pass(0)
      maps.unsubscribe()
      await clock.pass(idle)
      agent.refusing = true
      agent.drop()
      await clock.pass(0)
      const late = observe(client.membership())
      await clock.pass(0)
      expect(late.values).toEqual(maps.values)
      lists(memberOf('a'), memberOf('c'))
      agent.refusing = false
      await clock.pass(1_000)
      expect([...(late.values.at(-1)?.keys() ?? [])].join('')).toBe(afterwards)
    },
  )

  it('gives a new subscriber the last known members if the agent is down, and no list was read since a reconnect', async () => {
    const { agent, client, clock, maps } = following('ab')
    await clock.pass(0)
    maps.unsubscribe()
    agent.drop()
    await clock.pass(20_000)
    agent.refusing = true
    agent.drop()
    await clock.pass(0)
    const late = observe(client.membership())
    await clock.pass(0)
    expect(late.values.map((members) => [...members.keys()])).toEqual([['a', 'b']])
  })

  it('gives a new subscriber the last map if its members were unconfirmed, and nobody has followed them since', async () => {
    const { agent, client, clock, lists, maps } = following('abc')
    await clock.pass(0)
    lists(memberOf('a'))
    agent.drop()
    await clock.pass(1_000)
    maps.unsubscribe()
    await clock.pass(6_000)
    agent.drop()
    await clock.pass(20_000)
    agent.refusing = true
    agent.drop()
    await clock.pass(0)
    expect([...(await firstValueFrom(client.membership())).keys()].join('')).toBe('abc')
  })

  it.each(['abc', 'a'])(
    'with rejoinGrace: 0 keeps the map %s if a connection is lost before its first list',
    async (names) => {
      const { agent, clock, lists, maps, shown } = following('abc', { rejoinGrace: 0 })
      await clock.pass(0)
      lists(...Array.from(names, (name) => memberOf(name)))
      agent.drop()
      await clock.pass(1_000)
      expect(shown()).toBe(names)
      const before = [...maps.values]
      agent.silent.add('members')
      for (let losses = 0; losses < 2; losses++) {
        agent.drop()
        await clock.pass(2_000)
      }
      expect(maps.values).toEqual(before)
    },
  )

  it('gives a new subscriber the last known members after a second if the agent is frozen', async () => {
    const { agent, client, clock, maps } = following('ab')
    await clock.pass(0)
    maps.unsubscribe()
    agent.silent.add('members')
    const late = observe(client.membership())
    await clock.pass(999)
    expect(late.values).toEqual([])
    await clock.pass(1)
    expect(late.values).toEqual(maps.values)
  })

  it('outlives a lost connection and a slow agent before its first list', async () => {
    const { agent, clock, maps } = following('a')
    agent.silent.add('members')
    await clock.pass(1_000)
    agent.drop()
    await clock.pass(15_000)
    agent.silent.clear()
    await clock.pass(15_000)
    expect(maps).toMatchObject({ error: undefined, values: [new Map([['a', memberOf('a')]])] })
  })

  it('errors when the agent refuses the list, completes with the client, and then waits for nothing', async () => {
    const [refused, closed] = [following('a'), following('a')]
    refused.agent.answers.set('members', () => ({ error: 'Authentication required' }))
    await refused.clock.pass(100)
    await closed.clock.pass(100)
    closed.client.close()
    expect(refused.maps.error).toMatchObject({ code: 'AUTH_REQUIRED' })
    expect(refused.clock.due({ held: true })).toEqual([])
    expect(closed.maps).toMatchObject({ completed: true, error: undefined })
    expect(closed.clock.due()).toEqual([])
  })

  it('shares one stream and one list among all subscribers with the same options', async () => {
    const { client, clock, maps, readings } = following('a')
    const same = observe(client.membership({ resync: 60_000 }))
    await clock.pass(1_000)
    const late = observe(client.membership())
    expect(late.values).toEqual(maps.values)
    expect(late.values[0]).toBe(same.values[0])
    expect(readings()).toBe(1)
    for (const one of [maps, same, late]) one.unsubscribe()
    expect(clock.due({ held: true })).toEqual([])
  })
})
