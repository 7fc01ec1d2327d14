import type * as Rxjs from 'rxjs'
import { take } from 'rxjs'
import type * as Serfx from 'serfx'
import { connect, createClient, respond } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { nextTurn } from '../../lib/support/next-turn'
import { SerfAgent } from '../support/agents/serf-agent'
import { observe } from '../support/observe/recording'
import { valueOf, valuesOf } from '../support/observe/values'
import { Peer } from '../support/peers/peer'
import { ready } from '../support/peers/ready'

describe('the fake timers of a test runner', () => {
  let agent: SerfAgent

  beforeAll(async () => {
    agent = await SerfAgent.start()
  })

  afterAll(() => agent.stop())

  afterEach(() => {
    jest.useRealTimers()
    jest.resetModules()
  })

  const where = () => ({ host: agent.host, port: agent.port, authKey: '' })

  it('do not keep requests from being written if they are installed later', async () => {
    jest.useFakeTimers()
    await expect(valueOf(connect(where(), (connection) => connection.stats()))).resolves.toHaveProperty(
      'agent',
    )
  })

  it('do not keep requests from being written if they are installed first', async () => {
    jest.useFakeTimers()
    jest.resetModules()
    const fresh = jest.requireActual<typeof Serfx>('serfx')
    const rxjs = jest.requireActual<typeof Rxjs>('rxjs')
    const stats = await rxjs.firstValueFrom(fresh.connect(where(), (connection) => connection.stats()))
    expect(stats).toHaveProperty('agent')
  })

  it('do not hold up a drain after a query has been answered', async () => {
    jest.useFakeTimers()
    await using testAgent = await TestAgent.start()
    using client = createClient({ host: testAgent.host, port: testAgent.port, authKey: '' })
    const answered = valueOf(
      client.stream('query').pipe(
        respond(() => 'pong'),
        take(1),
      ),
    )
    await testAgent.streaming('query')
    await Promise.all([testAgent.query('ping'), answered])
    await expect(valueOf(client.drain())).resolves.toBeUndefined()
  })

  it('leave a client its deadlines when they are gone', async () => {
    await using silent = await TestAgent.start()
    using client = createClient({ host: silent.host, port: silent.port, authKey: '', timeout: 200 })
    jest.useFakeTimers()
    await valueOf(client.members())
    jest.advanceTimersByTime(3_600_000)
    await valueOf(client.members())
    jest.useRealTimers()
    silent.faults.every('members').silence()
    await expect(valueOf(client.members())).rejects.toMatchObject({ code: 'TIMEOUT' })
  })

  it('do not keep a client from being drained', async () => {
    const client = createClient(where())
    client.stream().subscribe()
    jest.useFakeTimers()
    const stats = valueOf(client.stats())
    await valueOf(client.drain())
    await expect(stats).resolves.toHaveProperty('agent')
  })

  it('move by at most a minute with runOnlyPendingTimers(), whatever a client waits for', async () => {
    jest.useFakeTimers()
    using client = createClient({ ...where(), timeout: 0 })
    client.stream('user').subscribe()
    client.lookup('web-1.node.serf', () => undefined)
    const before = Date.now()
    jest.runOnlyPendingTimers()
    expect(Date.now() - before).toBeLessThanOrEqual(60_000)
    await valueOf(client.stats())
  })

  it('do not keep queryProgress from completing', async () => {
    await using answering = await TestAgent.start()
    using client = createClient({ port: answering.port, authKey: '' })
    answering.onQuery('load', () => '1')
    jest.useFakeTimers()
    expect((await valuesOf(client.queryProgress('load'))).at(-1)).toMatchObject({ done: true, missing: [] })
  })

  it('do not look like a block when they jump past the timer of an earlier command', async () => {
    jest.useFakeTimers()
    const { connection } = await ready({ timeout: 5_000 })
    jest.advanceTimersByTime(1_000)
    const members = observe(connection.members())
    jest.advanceTimersByTime(60_000)
    await new Promise<void>(nextTurn)
    expect(members.error).toMatchObject({ code: 'TIMEOUT' })
    connection.close()
  })

  it('rule the deadlines', async () => {
    const peer = new Peer()
    jest.useFakeTimers()
    const failed = jest.fn()
    connect(peer.options({ timeout: 5_000 })).subscribe({ error: failed })
    await jest.advanceTimersByTimeAsync(4_999)
    expect(failed).not.toHaveBeenCalled()
    await jest.advanceTimersByTimeAsync(1)
    expect(failed).toHaveBeenCalledWith(expect.objectContaining({ code: 'TIMEOUT' }))
  })
})
