import type { Connection, MemberEvent, SerfEvent } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { freePort } from '../support/agents/free-port'
import { opened } from '../support/agents/opened'
import { listening, type Recording } from '../support/observe/recording'
import { valueOf, valuesOf } from '../support/observe/values'
import { until } from '../support/time/until'

const statusOf = (agent: TestAgent) => agent.members.map(({ name, status }) => `${name} ${status}`)

/** An object as plain JavaScript can call it. */
const loosely = <T>(object: T) => object as Record<keyof T, (...given: unknown[]) => unknown>

describe('the members of a TestAgent', () => {
  let agent: TestAgent
  let connection: Connection
  let events: Recording<SerfEvent>

  beforeEach(async () => {
    agent = await TestAgent.start({
      name: 'self',
      tags: { role: 'web' },
      members: [{ name: 'db', tags: { role: 'db' } }, {}, { name: 'old', status: 'left' }],
    })
    connection = await opened(agent)
    events = await listening(connection, connection.stream())
  })
  afterEach(async () => {
    connection.close()
    await agent.stop()
  })

  const announced = async (type: MemberEvent['type']) => {
    const event = await events.find(type, (candidate) => candidate.type === type)
    return (event as MemberEvent).members.map(({ name, status, tags }) => ({ name, status, tags }))
  }

  it('are those of the options, with a default for each field that is missing', async () => {
    expect(await valueOf(connection.members())).toMatchObject([
      { name: 'self', addr: '127.0.0.1', port: agent.port, status: 'alive', tags: { role: 'web' } },
      { name: 'db', addr: '198.18.0.1', port: 7946, status: 'alive', protocolCur: 2, delegateCur: 5 },
      { name: 'node-2', addr: '198.18.0.2', tags: {} },
      { name: 'old', status: 'left' },
    ])
  })

  it('keep a field, or get its default, if it is undefined', () => {
    const unset = { addr: undefined, port: undefined, status: undefined, tags: undefined }
    agent.join({ name: 'db', ...unset })
    agent.join({ name: undefined, ...unset })
    expect(agent.members[1]).toMatchObject({ name: 'db', addr: '198.18.0.1', port: 7946 })
    expect(agent.members.at(-1)).toMatchObject({ name: expect.stringMatching(/^node-\d+$/), tags: {} })
  })

  it('get a default name that no other member has', async () => {
    await using other = await TestAgent.start({ name: 'node-1', members: [{}, { name: 'node-3' }, {}] })
    other.join({})
    other.onJoin('10.0.0.9', [{}])
    using joining = await opened(other)
    await valueOf(joining.join('10.0.0.9'))
    const names = ['node-1', 'node-2', 'node-3', 'node-4', 'node-5', 'node-6']
    expect(other.members.map(({ name }) => name)).toEqual(names)
  })

  it('join, change, fail, leave and disappear with an event for each', async () => {
    agent.join({ name: 'new', addr: 'fe80::7', tags: { zone: 'a' } })
    expect(await announced('member-join')).toEqual([{ name: 'new', status: 'alive', tags: { zone: 'a' } }])
    agent.update('new', { zone: 'b' })
    expect(await announced('member-update')).toEqual([{ name: 'new', status: 'alive', tags: { zone: 'b' } }])
    agent.fail('new')
    expect(await announced('member-failed')).toEqual([{ name: 'new', status: 'failed', tags: { zone: 'b' } }])
    agent.leave('db')
    expect(await announced('member-leave')).toEqual([{ name: 'db', status: 'left', tags: { role: 'db' } }])
    agent.reap('old')
    expect(await announced('member-reap')).toEqual([{ name: 'old', status: 'left', tags: {} }])
    expect(statusOf(agent)).toEqual(['self alive', 'db left', 'node-2 alive', 'new failed'])
    expect(agent.members).toEqual(await valueOf(connection.members()))
    const gone = await valueOf(connection.membersFiltered({ status: ['left', 'failed'] }))
    expect(gone.map(({ name }) => name)).toEqual(['db', 'new'])
  })

  it('that fail and come back at once, or join while they are alive, cause no event', async () => {
    agent.fail('db')
    agent.join({ name: 'db' })
    agent.join({ name: 'node-2' })
    agent.join({ name: 'new' })
    expect(await announced('member-join')).toEqual([{ name: 'new', status: 'alive', tags: {} }])
    expect(events.values).toHaveLength(1)
  })

  it('that change several times at once cause one event, with the last change', async () => {
    agent.join({ name: 'a' })
    agent.join({ name: 'b' })
    agent.fail('a')
    agent.update('b', { n: '1' })
    agent.join({ name: 'b', tags: { n: '2' } })
    await agent.drained()
    expect(await events.reaches(2)).toMatchObject([
      { type: 'member-failed', members: [{ name: 'a' }] },
      { type: 'member-update', members: [{ name: 'b', tags: { n: '2' } }] },
    ])
  })

  it('cause an event for each change without a quiescent period', async () => {
    await using hasty = await TestAgent.start({ quiescentPeriod: 0 })
    using other = await opened(hasty)
    using stream = await listening(other, other.stream())
    for (const name of ['a', 'b']) hasty.join({ name })
    hasty.update('a', { x: '1' })
    hasty.userEvent('deploy')
    const types = (await stream.reaches(4)).map(({ type }) => type)
    expect(types).toEqual(['member-join', 'member-join', 'member-update', 'user'])
  })

  it('are added from the addresses that a test prepares, with and without a port', async () => {
    agent.onJoin('10.0.0.9:7946', [{ name: 'one' }, { name: 'two' }])
    expect(await valueOf(connection.join(['10.0.0.9', 'any/10.0.0.9:7946']))).toBe(2)
    expect(await announced('member-join')).toMatchObject([{ name: 'one' }, { name: 'two' }])
    expect(agent.members.map(({ name }) => name)).toEqual(['self', 'db', 'node-2', 'old', 'one', 'two'])
  })

  it('can be joined at an IPv6 address without a port', async () => {
    agent.join({ name: 'new', addr: 'fd00::7' })
    expect(await valueOf(connection.join('fd00::7'))).toBe(1)
  })

  it('can be changed by methods that are passed as callbacks', async () => {
    ;[{ name: 'a' }, { name: 'b' }].forEach(agent.join.bind(agent))
    ;['a', 'b'].forEach(agent.fail.bind(agent))
    expect(statusOf(agent).slice(-2)).toEqual(['a failed', 'b failed'])
    await Promise.all((['user', 'query'] as const).map(loosely(agent).streaming.bind(agent)))
    await loosely(agent).stop('SIGTERM')
    expect(agent.running).toBe(false)
  })

  it('have the coordinates that a test sets', async () => {
    const coordinate = { vec: [0.01, 0, 0, 0, 0, 0, 0, 0], height: 0, adjustment: 0, error: 0.1 }
    agent.place('db', coordinate)
    agent.place('old', null)
    expect(await valueOf(connection.getCoordinate('db'))).toEqual(coordinate)
    expect(await valueOf(connection.getCoordinate('old'))).toBeNull()
    expect(await valueOf(connection.getCoordinate('self'))).toMatchObject({ error: 1.5 })
  })

  it.each<[string, (agent: TestAgent) => unknown]>([
    ['a member: there is no "nmae"; valid: name, addr', (it) => it.join({ nmae: 'x' } as never)],
    ['the name of a member', (it) => it.join({ name: '' })],
    ['the addr of a member must be an IP address', (it) => it.join({ name: 'x', addr: 'localhost' })],
    ['the port of a member', (it) => it.join({ name: 'x', port: '1' } as never)],
    ['the status of a member', (it) => it.join({ name: 'x', status: 'dead' } as never)],
    ['"a" in the tags of a member', (it) => it.join({ name: 'x', tags: { a: 5 } } as never)],
    ['knows no member "nobody"', (it) => it.fail('nobody')],
    ['the agent itself', (it) => it.leave('self')],
    ['the agent itself', (it) => it.reap('self')],
    ['"a" in the tags must be a string', (it) => it.update('db', { a: 5 } as never)],
    ['there is no "role"', (it) => it.onJoin('a', [{ role: 'x' } as never])],
    ['the name of an event', (it) => it.userEvent(5 as never)],
    ['a payload must be', (it) => it.userEvent('x', 5 as never)],
    ['there is no "coalesced"', (it) => it.userEvent('x', '', { coalesced: true } as never)],
    ['exceeds configured limit of 512 bytes', (it) => it.userEvent('big', 'x'.repeat(513))],
    ['a handler must be a function, not "y"', (it) => it.onQuery('x', 'y' as never)],
    ['a handler must be a function', (it) => it.onUserEvent('x', null as never)],
    ['the level must be one of trace, debug', (it) => it.log('x', 'loud' as never)],
    ['a line of the log', (it) => it.log(5 as never)],
    ['not "reset"', (it) => it.disconnect('reset' as never)],
    ['there is no "alnoe"; valid: alone', (it) => it.restart({ alnoe: true } as never)],
    ['the name of a query', (it) => it.query(5 as never)],
    ['an entry of the event filters must be a string', (it) => it.streaming(5 as never)],
    ['an entry of the event filters must be a string', (it) => it.streaming('user', jest.fn() as never)],
    ['the members must be an array', (it) => it.onJoin('a', { name: 'x' } as never)],
    ['a coordinate must be an object', (it) => it.place('db', [0.1, 0.2] as never)],
    ['the vec of a coordinate', (it) => it.place('db', { height: 1 } as never)],
  ])('stay as they are after a call that is refused with "%s"', async (message, call) => {
    const before = agent.members
    await expect(Promise.resolve().then(() => call(agent))).rejects.toThrow(message)
    expect(await valueOf(connection.members())).toEqual(before)
  })
})

describe('test agents that have joined', () => {
  /** Two agents in one cluster, and a connection to the first one. */
  async function startTwo() {
    const one = await TestAgent.start({ name: 'one', members: [{ name: 'db' }] })
    const two = await TestAgent.start({ name: 'two', port: await freePort() })
    const connection = await opened(one)
    await valueOf(connection.join(two.gossip))
    const close = async () => {
      connection.close()
      await Promise.all([one.stop(), two.stop()])
    }
    return { one, two, connection, [Symbol.asyncDispose]: close }
  }

  it('notice that one fails and comes back, and tell it what it has missed', async () => {
    await using cluster = await startTwo()
    const { one, two, connection } = cluster
    using events = await listening(connection, connection.stream(['member-failed', 'member-join']))
    const about = (type: string) => (event: MemberEvent) =>
      event.type === type && event.members.some(({ name }) => name === 'two')
    await two.stop()
    await events.find('the failure', about('member-failed'))
    one.fail('db')
    one.join({ name: 'new' })
    await two.restart()
    await events.find('its return', about('member-join'))
    expect(statusOf(two).sort()).toEqual(['db failed', 'new alive', 'one alive', 'two alive'])
  })

  it('take equal events for one only if neither knew of the other', async () => {
    await using cluster = await startTwo()
    const { one, two, connection } = cluster
    using events = await listening(connection, connection.stream('user'))
    const fire = (agent: TestAgent, text: string) => agent.userEvent('deploy', text)
    for (const agent of [one, two]) fire(agent, 'at once')
    fire(one, 'in turn')
    await events.find('the first', ({ text }) => text === 'in turn')
    fire(two, 'in turn')
    expect((await events.reaches(3)).map(({ text }) => text)).toEqual(['at once', 'in turn', 'in turn'])
  })

  it('need different names', async () => {
    await using one = await TestAgent.start({ name: 'same' })
    await using two = await TestAgent.start({ name: 'same' })
    using connection = await opened(one)
    await expect(valueOf(connection.join(two.gossip))).rejects.toThrow('another agent with the name same')
  })

  it('accept an agent in the place of one that has stopped', async () => {
    await using cluster = await startTwo()
    const { one, two, connection } = cluster
    await two.stop()
    await using next = await TestAgent.start({ name: 'two', tags: { version: '2' } })
    next.onQuery('who', () => 'the next one')
    using joining = await opened(next)
    await valueOf(joining.join(one.gossip))
    // After one second, the others notice that the first one has gone.
    const joinedAt = performance.now()
    await until('they would have noticed', () => performance.now() - joinedAt > 1_100)
    const successor = one.members.find(({ name }) => name === 'two')
    expect(successor).toMatchObject({ status: 'alive', tags: { version: '2' } })
    const answers = await valuesOf(connection.query('who', undefined, { timeout: 100 }))
    expect(answers).toMatchObject([{ from: 'two', text: 'the next one' }])
  })
})

it('each of 100,000 default addresses is another one in the range for tests', async () => {
  await using large = await TestAgent.start({ members: Array.from({ length: 100_000 }, () => ({})) })
  const addresses = large.members.slice(1).map(({ addr }) => addr)
  expect(new Set(addresses.filter((addr) => /^198\.1[89]\./.test(addr))).size).toBe(100_000)
})
