import { createClient, respond } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { opened } from '../support/agents/opened'
import { listening, observe } from '../support/observe/recording'
import { valueOf, valuesOf } from '../support/observe/values'
import { turn } from '../support/time/turn'
import { until } from '../support/time/until'
import { unpack } from '../support/wire/unpack'
import { requestBytes, WireConnection } from '../support/wire/wire-connection'

let agent: TestAgent
beforeEach(async () => {
  agent = await TestAgent.start({ name: 'self', userEventSizeLimit: 100_000 })
})
afterEach(async () => {
  jest.restoreAllMocks()
  await agent.stop()
})

/** A client that has a stream and stops reading. */
async function stalledClient(): Promise<WireConnection> {
  const wire = await WireConnection.greeted(agent)
  wire.send(requestBytes('stream', 2, { Type: 'user' }))
  await wire.received(1)
  wire.socket.pause()
  return wire
}

describe('user events of a TestAgent', () => {
  it('arrive at once by default, and are coalesced by name if they say so', async () => {
    using connection = await opened(agent)
    using events = await listening(connection, connection.stream('user'))
    agent.userEvent('deploy', 'v1', { coalesce: true })
    agent.userEvent('deploy', 'v2', { coalesce: true })
    agent.userEvent('restart', 'now')
    expect(await events.reaches(2)).toMatchObject([
      { type: 'user', name: 'restart', ltime: 3, payload: Buffer.from('now'), coalesce: false },
      { type: 'user', name: 'deploy', ltime: 2, payload: Buffer.from('v2'), coalesce: true },
    ])
  })

  it('keep the order of the newest of each name', async () => {
    using connection = await opened(agent)
    using events = await listening(connection, connection.stream('user'))
    for (const name of ['pause', 'resume', 'pause']) agent.userEvent(name, '', { coalesce: true })
    expect(await events.reaches(2)).toMatchObject([{ name: 'resume' }, { name: 'pause' }])
  })

  it('reach all clients', async () => {
    using first = await opened(agent)
    using second = await opened(agent)
    const streams = [first, second].map((connection) => listening(connection, connection.stream('user')))
    const all = await Promise.all(streams)
    agent.userEvent('deploy', 'v1')
    for (const events of all) expect((await events.find('the event')).text).toBe('v1')
  })

  it('reach the handler of the test, whoever fires them', async () => {
    const seen: unknown[] = []
    agent.onUserEvent('deploy', (event) => void seen.push(event))
    agent.userEvent('deploy', 'v1')
    using connection = await opened(agent)
    await valueOf(connection.event('deploy', 'v2'))
    await valueOf(connection.event('other', 'v3'))
    expect(seen).toEqual([
      { name: 'deploy', payload: Buffer.from('v1'), text: 'v1', ltime: 1, coalesce: false },
      { name: 'deploy', payload: Buffer.from('v2'), text: 'v2', ltime: 2, coalesce: false },
    ])
  })

  it.each<['user:deployed' | 'member-failed', () => void]>([
    ['user:deployed', () => agent.userEvent('deployed')],
    ['member-failed', () => agent.fail('db-1')],
  ])('can make the handler cause %s, which arrives with the next batch', async (filter, react) => {
    agent.join({ name: 'db-1' })
    agent.onUserEvent('deploy', react)
    using connection = await opened(agent)
    using events = await listening(connection, connection.stream(filter))
    await valueOf(connection.event('deploy'))
    expect(await events.reaches(1)).toHaveLength(1)
  })

  it('cause a warning if their handler was set with a filter in place of the name', async () => {
    const warnings = jest.spyOn(process, 'emitWarning').mockReturnValue()
    for (const name of ['user:created', 'user:deploy']) agent.onUserEvent(name, () => undefined)
    agent.onQuery('query:load', () => '1')
    for (const name of ['user:created', 'deploy']) agent.userEvent(name)
    using connection = await opened(agent)
    expect(await valuesOf(connection.query('load', '', { timeout: 1 }))).toEqual([])
    expect(warnings.mock.calls.map(([message]) => message)).toEqual([
      'onUserEvent takes a name, not a filter: write "deploy" instead of "user:deploy"',
      'onQuery takes a name, not a filter: write "load" instead of "query:load"',
    ])
  })

  it('all arrive, however many are fired at once', async () => {
    using connection = await opened(agent)
    using stream = await listening(connection, connection.stream('user'))
    for (let count = 1; count <= 5_000; count++) agent.userEvent('tick', `${count}`)
    const received = await stream.reaches(5_000)
    expect(received.map(({ ltime }) => ltime)).toEqual(Array.from({ length: 5_000 }, (_, index) => index + 1))
  })

  it('are dropped for a client that does not read, and the log says so', async () => {
    using stalled = await stalledClient()
    using connection = await opened(agent)
    using log = await listening(connection, connection.monitor('warn'))
    const line = await until('events are dropped', () => {
      for (let count = 0; count < 100; count++) {
        agent.userEvent('tick', 'x'.repeat(90_000))
      }
      return log.values.find((text) => text.includes('Dropping event'))
    })
    const address = `127.0.0.1:${stalled.socket.localPort ?? 0}`
    expect(line).toMatch(new RegExp(`\\[WARN\\] agent.ipc: Dropping event to ipc.client: ${address}$`))
  })

  it('may still arrive after the reply to stop, as many as the test chooses', async () => {
    await using late = await TestAgent.start({ recordsAfterStop: 2 })
    using wire = await WireConnection.greeted(late)
    wire.send(requestBytes('stream', 2, { Type: 'user' }))
    await wire.received(1)
    wire.send(requestBytes('stop', 3, { Stop: 2 }))
    await wire.received(2)
    for (const name of ['a', 'b', 'c']) late.userEvent(name)
    await wire.received(6)
    await wire.settled()
    const records = wire.objects.slice(2).map(unpack)
    expect(records).toMatchObject([{ Seq: 2 }, { Name: 'a' }, { Seq: 2 }, { Name: 'b' }])
  })
})

describe('a check in onUserEvent, for an event that is held back,', () => {
  const error = new Error('the wrong version')

  async function agentWithHeldEvent(): Promise<TestAgent> {
    const holding = await TestAgent.start({ quiescentPeriod: 600_000 })
    holding.onUserEvent('deploy', () => {
      throw error
    })
    using connection = await opened(holding)
    await valueOf(connection.event('deploy', 'v1', { coalesce: true }))
    return holding
  }

  it('never runs if the agent stops first', async () => {
    await using holding = await agentWithHeldEvent()
    await expect(holding.stop()).resolves.toBeUndefined()
  })

  it('makes stop() reject after drained()', async () => {
    await using holding = await agentWithHeldEvent()
    await holding.drained()
    await expect(holding.stop()).rejects.toHaveProperty('cause', error)
  })
})

it('drained() waits for a client that reads slowly', async () => {
  using stalled = await stalledClient()
  let drained: Promise<unknown> = Promise.resolve()
  let isWaiting = false
  for (let sent = 0; !isWaiting; sent++) {
    if (sent === 10_000) throw new Error('drained() does not wait, although 100 MB are unread')
    // Less than the high-water mark of a socket, so that Node reports no 'drain'.
    agent.userEvent('tick', 'x'.repeat(10_000))
    drained = agent.drained()
    isWaiting = await Promise.race([
      drained.then(() => false),
      turn()
        .then(turn)
        .then(() => true),
    ])
  }
  stalled.socket.resume()
  await expect(drained).resolves.toBeUndefined()
})

describe('streaming()', () => {
  it('waits until a stream delivers the events', async () => {
    using connection = await opened(agent)
    const streaming = agent.streaming('user:deploy')
    using other = await listening(connection, connection.stream('query'))
    using stream = observe(connection.stream(['user', 'member-join']))
    await streaming
    agent.userEvent('deploy', 'v1')
    expect((await stream.find('the event')).type).toBe('user')
    expect(other.values).toEqual([])
    await agent.streaming()
    await expect(agent.streaming('nonsense' as 'user')).rejects.toThrow(TypeError)
  })

  it('says which streams are open if it has to wait for long', async () => {
    const warnings = jest.spyOn(process, 'emitWarning').mockReturnValue()
    await using unused = await TestAgent.start()
    using connection = await opened(agent)
    using deploys = await listening(connection, connection.stream('user:deploy'))
    void unused.streaming()
    const streaming = agent.streaming('user')
    await until('both have warned', () => warnings.mock.calls.length === 2)
    expect(warnings.mock.calls.map(([message]) => message).sort()).toEqual([
      expect.stringMatching(`^streaming\\("\\*"\\) .* No stream is open. .* 127.0.0.1:${unused.port}`),
      'streaming("user") is still waiting after 4000 ms. The open streams have the filters "user:deploy".',
    ])
    using all = observe(connection.stream('user'))
    await streaming
    expect([deploys.error, all.error]).toEqual([undefined, undefined])
  })

  it.each<[string, Parameters<TestAgent['streaming']>]>([
    ['a list with commas', ['user:deploy,member-join']],
    ['an array', [['user:deploy', 'member-join']]],
    ['several arguments', ['user:deploy', 'member-join']],
  ])('waits for all events of %s, from one stream or several', async (_, filters) => {
    using connection = await opened(agent)
    let isStreaming = false
    const streaming = agent.streaming(...filters).then(() => (isStreaming = true))
    using user = await listening(connection, connection.stream('user'))
    await valueOf(connection.stats())
    expect(isStreaming).toBe(false)
    using joins = await listening(connection, connection.stream(['query', 'member-join']))
    await streaming
    agent.userEvent('deploy')
    agent.join({ name: 'new' })
    await Promise.all([user.find('the event'), joins.find('the join')])
  })

  it.each(['127.0.0.1', 'localhost'])(
    'waits for the client of this test, though those of earlier tests are connected to %s',
    async (host) => {
      using clients = new DisposableStack()
      for (let test = 1; test <= 20; test++) {
        const client = clients.use(createClient({ host, port: agent.port, authKey: '' }))
        const service = client
          .stream('query:who')
          .pipe(respond(() => `test ${test}`))
          .subscribe()
        await agent.streaming('query:who')
        expect(await agent.query('who', '', { timeout: 20_000 })).toMatchObject({ text: `test ${test}` })
        service.unsubscribe()
      }
    },
  )
})

it('streaming() waits for a new client after a restart too', async () => {
  await using restarted = await TestAgent.start()
  const options = { host: restarted.host, port: restarted.port, authKey: '' }
  const first = createClient(options)
  observe(first.stream('user'))
  await restarted.streaming('user')
  await restarted.restart()
  await valueOf(first.stats())
  first.close()
  using second = createClient(options)
  const events = observe(second.stream('user'))
  await restarted.streaming('user')
  restarted.userEvent('deploy', 'v1')
  await until('the event arrives', () => events.values.length === 1)
})

it('a monitor gets at most 512 lines of the past, and then each new line', async () => {
  for (let count = 0; count < 2_000; count++) agent.log(`agent: line ${count}`, 'warn')
  agent.log('agent: whisper', 'debug')
  using connection = await opened(agent)
  using monitor = await listening(connection, connection.monitor('warn'))
  // The last 512 lines include some of a lower level: the whisper, and the one about this connection.
  expect(monitor.values.length).toBeGreaterThanOrEqual(510)
  expect(monitor.values.length).toBeLessThanOrEqual(512)
  expect(monitor.values.at(-1)).toMatch(/^\d{4}(\/\d\d){2} (\d\d:){2}\d\d \[WARN\] agent: line 1999$/)
  agent.log('agent: more', 'err')
  await monitor.find('the new line', (line) => line.endsWith('[ERR] agent: more'))
  expect(monitor.values.join()).not.toContain('whisper')
})

it('requests$ emits every request with its body', async () => {
  const seen = observe(agent.requests$)
  using connection = await opened(agent)
  await valueOf(connection.members())
  await valueOf(connection.tags({ a: 'b' }))
  expect(seen.values).toMatchObject([
    { command: 'handshake', body: { Version: 1 } },
    { command: 'members', body: undefined },
    { command: 'tags', body: { Tags: { a: 'b' }, DeleteTags: [] } },
  ])
})

it.each(['*', 'user'] as const)(
  'streaming(%j) also waits until membership() has read the list',
  async (filter) => {
    await using agent = await TestAgent.start({ members: [{ name: 'db' }], quiescentPeriod: 0 })
    using client = createClient({ port: agent.port, authKey: '' })
    observe(client.stream('user'))
    const maps = observe(client.membership())
    await agent.streaming(filter)
    agent.fail('db')
    expect((await maps.reaches(2)).map((members) => members.get('db')?.status)).toEqual(['alive', 'failed'])
  },
)
