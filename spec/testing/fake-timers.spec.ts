import type * as Rxjs from 'rxjs'
import { filter, firstValueFrom, map } from 'rxjs'
import type * as Serfx from 'serfx'
import { createClient, respond, type Client } from 'serfx'
import type * as Testing from 'serfx/testing'
import { TestAgent } from 'serfx/testing'
import { failureOf } from '../support/observe/failure'
import { recordWarnings } from '../support/observe/warnings'
import { observe } from '../support/observe/recording'
import { requestBytes, WireConnection } from '../support/wire/wire-connection'

describe.each(['before', 'after'])("jest's fake timers, installed %s the agent starts", (when) => {
  let agent: TestAgent
  let client: Client

  beforeEach(async () => {
    if (when === 'before') jest.useFakeTimers()
    agent = await TestAgent.start({ members: [{ name: 'db-1' }] })
    if (when === 'after') jest.useFakeTimers()
    client = createClient({ host: agent.host, port: agent.port, authKey: '', reconnect: { initialDelay: 1 } })
  })

  afterEach(async () => {
    client.close()
    await agent.stop()
    jest.useRealTimers()
  })

  it('delay no reply, in one piece or in many', async () => {
    await expect(firstValueFrom(client.members())).resolves.toHaveLength(2)
    agent.faults.split(7)
    await expect(firstValueFrom(client.members())).resolves.toHaveLength(2)
  })

  it('delay no event of a stream', async () => {
    const deployed = firstValueFrom(client.stream('user:deploy'))
    await agent.streaming('user:deploy')
    agent.userEvent('deploy', 'v1')
    await expect(deployed).resolves.toMatchObject({ text: 'v1' })
  })

  it('delay no end of a connection', async () => {
    agent.faults.next('event').drop('rst')
    await expect(failureOf(client.event('deploy'))).resolves.toHaveProperty('code', 'CONNECTION_LOST')
  })

  it('decide when a timeout has passed', async () => {
    agent.faults.next('stats').silence()
    const arrived = firstValueFrom(agent.requests$.pipe(filter(({ command }) => command === 'stats')))
    const failure = failureOf(client.stats())
    await arrived
    // The client reads once more before a deadline can fail a request: in the next turn, which is 1 ms of fake time.
    jest.advanceTimersByTime(10_001)
    await expect(failure).resolves.toHaveProperty('code', 'TIMEOUT')
  })

  describe('after an answer', () => {
    function answerWithUptime() {
      const started = Date.now()
      return client.stream('query:uptime').pipe(respond(() => String(Date.now() - started)))
    }

    it('let respond go on with advanceTimersByTimeAsync', async () => {
      using service = observe(answerWithUptime())
      await agent.streaming('query:uptime')
      await expect(agent.query('uptime')).resolves.toMatchObject({ text: '0' })
      await jest.advanceTimersByTimeAsync(60_000)
      await expect(agent.query('uptime')).resolves.toMatchObject({ text: '60000' })
      expect(service.error).toBeUndefined()
    })

    it('make respond warn of a timeout with advanceTimersByTime', async () => {
      using warnings = recordWarnings()
      using service = observe(answerWithUptime())
      await agent.streaming('query:uptime')
      await expect(agent.query('uptime')).resolves.toMatchObject({ text: '0' })
      jest.advanceTimersByTime(60_000)
      await expect(agent.query('uptime')).resolves.toMatchObject({ text: '60000' })
      expect(warnings.messages).toEqual([expect.stringContaining('respond: no reply')])
      expect(service.ended).toBe(false)
    })
  })
})

describe("jest's fake timers with advanceTimers", () => {
  let agent: TestAgent
  let client: Client

  beforeEach(async () => {
    jest.useFakeTimers({ advanceTimers: true })
    agent = await TestAgent.start({ members: [{ name: 'db-1' }] })
    client = createClient({ host: agent.host, port: agent.port, authKey: '' })
  })

  afterEach(async () => {
    client.close()
    await agent.stop()
    jest.useRealTimers()
  })

  it('let membership follow a change', async () => {
    const status$ = client.membership().pipe(map((members) => members.get('db-1')?.status))
    using statuses = observe(status$)
    await firstValueFrom(status$)
    agent.fail('db-1')
    await agent.drained()
    await firstValueFrom(status$.pipe(filter((status) => status === 'failed')))
    expect(statuses.values).toEqual(['alive', 'failed'])
  })

  it('let drain remove the tags of keepTags', async () => {
    await new Promise((resolve) =>
      client.keepTags({ role: 'web' }, { until: client.draining$ }).subscribe(resolve),
    )
    expect(agent.members[0]?.tags).toEqual({ role: 'web' })
    await firstValueFrom(client.drain())
    expect(agent.members[0]?.tags).toEqual({})
  })

  it('let a client reconnect', async () => {
    using deploys = observe(client.stream('user:deploy'))
    await agent.streaming('user:deploy')
    await agent.restart()
    await agent.streaming('user:deploy')
    agent.userEvent('deploy', 'v1')
    expect(await deploys.reaches(1)).toMatchObject([{ text: 'v1' }])
  })
})

it("jest's fake timers, installed before serfx is loaded, delay nothing either", async () => {
  jest.useFakeTimers()
  jest.resetModules()
  const { TestAgent: Fresh } = jest.requireActual<typeof Testing>('serfx/testing')
  const { connect } = jest.requireActual<typeof Serfx>('serfx')
  const rxjs = jest.requireActual<typeof Rxjs>('rxjs')
  const agent = await Fresh.start()
  const members$ = connect({ port: agent.port, authKey: '' }, (connection) => connection.members())
  await expect(rxjs.firstValueFrom(members$)).resolves.toHaveLength(1)
  await agent.stop()
  jest.useRealTimers()
})

it('a TestAgent has no timer that would make fake timers jump far ahead', async () => {
  jest.useFakeTimers()
  await using agent = await TestAgent.start({ members: [{ name: 'db-1' }] })
  using wire = await WireConnection.open(agent)
  agent.faults.next('members').silence()
  const arrived = firstValueFrom(agent.requests$.pipe(filter(({ command }) => command === 'members')))
  wire.send(requestBytes('handshake', 1, { Version: 1 }))
  wire.send(requestBytes('stream', 2, { Type: '*' }))
  wire.send(requestBytes('monitor', 3, { LogLevel: 'debug' }))
  wire.send(requestBytes('query', 4, { Name: 'load' }))
  wire.send(requestBytes('members', 5))
  await arrived
  agent.fail('db-1')
  const answer = agent.query('load')
  const start = Date.now()
  jest.runAllTimers()
  expect(Date.now() - start).toBe(500)
  expect(await answer).toBeUndefined()
  jest.useRealTimers()
})
