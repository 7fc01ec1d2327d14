import { connect as dial, type Socket } from 'node:net'
import { firstValueFrom, mergeMap, range, Subject, switchMap, toArray } from 'rxjs'
import { createClient } from 'serfx'
import { opened } from '../support/agents/opened'
import { SerfAgent } from '../support/agents/serf-agent'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { virtualClient } from '../support/peers/virtual-client'
import { settle } from '../support/time/settle'
import { until } from '../support/time/until'

describe('gaps$ after a reconnect', () => {
  it('emits when the streams receive events again, whoever fires them', async () => {
    let agent = await SerfAgent.start({ name: 'web-1' })
    try {
      using client = createClient({ port: agent.port, reconnect: { initialDelay: 10, maxDelay: 50 } })
      const events = observe(client.stream('user'))
      const gaps = observe(client.gaps$)
      await valueOf(client.stats())
      for (let round = 1; round <= 3; round++) {
        agent = await agent.restarted()
        using other = await opened(agent)
        await gaps.reaches(round)
        await valueOf(other.event(`after ${round}`))
        await events.find(`event ${round}`, ({ name }) => name === `after ${round}`)
      }
    } finally {
      await agent.stop()
    }
  })

  it('emits once the agent has accepted the streams, if there are any', async () => {
    const { client, agent, clock, gaps } = virtualClient()
    const monitor = observe(client.monitor())
    await settle()
    agent.drop()
    await clock.pass(1_000)
    monitor.unsubscribe()
    observe(client.stream('user'))
    agent.silent.add('get-coordinate')
    for (let round = 0; round < 2; round++) {
      agent.drop()
      await clock.pass(1_000)
      expect(gaps.values).toEqual([])
    }
    const check = agent.asked('get-coordinate').at(-1)
    check?.connection.reply(check.seq, { Coord: { Vec: null }, Ok: false })
    await settle()
    expect(gaps.values).toMatchObject([{ reason: 'reconnected' }])
    client.close()
  })

  it('emits nothing for a later stream that opens a new connection after an idle time', async () => {
    const { client, agent, clock, gaps, status } = virtualClient()
    const first = observe(client.stream('user'))
    await settle()
    agent.drop()
    await clock.pass(1_000)
    first.unsubscribe()
    await clock.pass(60_000)
    expect([status.values.at(-1), gaps.values.length]).toEqual(['idle', 1])

    observe(client.stream('user'))
    await clock.pass(1_000)
    expect([status.values.at(-1), gaps.values.length]).toEqual(['ready', 1])
  })

  /** Reconnects a client that follows the stream of `filter$`, and holds back the reply that proves its acceptance. */
  async function reconnecting() {
    const setUp = virtualClient()
    const { client, agent, clock } = setUp
    const filter$ = new Subject<`user:${string}`>()
    const events = observe(filter$.pipe(switchMap((filter) => client.stream(filter))))
    filter$.next('user:a')
    await settle()
    agent.silent.add('get-coordinate')
    agent.drop()
    await clock.pass(1_000)
    const accept = async () => {
      await settle()
      const [check] = await agent.sent('get-coordinate')
      check?.connection.reply(check.seq, { Coord: { Vec: null }, Ok: false })
      await settle()
    }
    return { ...setUp, filter$, events, accept, [Symbol.dispose]: client.close }
  }

  it.each(['user:a', 'user:b'] as const)(
    'emits if switchMap changes from user:a to %s meanwhile',
    async (filter) => {
      using setUp = await reconnecting()
      setUp.filter$.next(filter)
      await setUp.accept()
      expect(setUp.gaps.values).toMatchObject([{ reason: 'reconnected' }])
    },
  )

  it('emits nothing for a stream that begins some time after the last one has ended', async () => {
    using setUp = await reconnecting()
    setUp.events.unsubscribe()
    await settle()
    observe(setUp.client.stream('user:b'))
    await setUp.accept()
    expect(setUp.gaps.values).toEqual([])
  })
})

describe('gaps$ with watchDrops', () => {
  afterEach(() => jest.restoreAllMocks())

  it('emits when the agent drops events because we do not read', async () => {
    await using agent = await SerfAgent.start()
    const sockets: Socket[] = []
    using client = createClient({
      host: agent.host,
      port: agent.port,
      watchDrops: true,
      socket: (address) => {
        const socket = dial(address)
        sockets.push(socket)
        return socket
      },
    })
    const gaps = observe(client.gaps$)
    const stream = observe(client.stream('user'))
    await valueOf(client.members())
    await until('the log is watched', () => sockets.length === 2 && sockets[1]?.bytesRead)
    // The shared connection is not read any more, as by a process that is too busy.
    sockets[0]?.pause()
    using source = await opened(agent)
    const payload = Buffer.alloc(450)
    const flood$ = range(0, 4_000).pipe(
      mergeMap(() => source.event('flood', payload), 1_000),
      toArray(),
    )
    const isDropping = async () => {
      await firstValueFrom(flood$)
      return gaps.values.length > 0
    }
    await until('the agent has dropped some', isDropping, 120_000)
    expect(gaps.values[0]).toMatchObject({ reason: 'dropped', at: expect.any(Date) })
    sockets[0]?.resume()
    await until('the stream goes on', () => stream.values.length > 0)
    expect(stream.error).toBeUndefined()
  })

  it('ignores the old lines with which the log begins, also after a reconnect, but not a line of now', async () => {
    const { agent, client, clock, gaps } = virtualClient({ watchDrops: true })
    observe(client.stream('user'))
    // The client compares the time of a line with the date, which must not move on meanwhile.
    const now = Date.now()
    jest.spyOn(Date, 'now').mockReturnValue(now)
    const dropsAfter = async (age: number) => {
      await settle()
      const time = new Date(now - age).toLocaleString('sv').replaceAll('-', '/')
      const monitor = agent.asked('monitor').at(-1)
      monitor?.connection.reply(monitor.seq, {
        Log: `${time} [WARN] agent.ipc: Dropping event to ipc.client: x`,
      })
      await settle()
      return gaps.values.filter(({ reason }) => reason === 'dropped').length
    }
    expect(await dropsAfter(60_000)).toBe(0)
    await clock.pass(5_000)
    agent.drop()
    await clock.pass(100)
    expect(await dropsAfter(30_000)).toBe(0)
    expect(await dropsAfter(-500)).toBe(1)
  })

  it('emits once for a burst of dropped events, and once more at its end', async () => {
    const { agent, client, clock, gaps } = virtualClient({ watchDrops: true })
    observe(client.stream('user'))
    await clock.pass(2_000)
    const log = async (text: string) => {
      const monitor = agent.asked('monitor').at(-1)
      monitor?.connection.reply(monitor.seq, { Log: `2026/01/01 00:00:00 [WARN] ${text}` })
      await settle()
    }
    await log('agent: something else')
    expect(gaps.values).toEqual([])
    for (let port = 0; port < 100; port++)
      await log(`agent.ipc: Dropping event to ipc.client: 10.0.0.1:${port}`)
    expect(gaps.values).toMatchObject([{ reason: 'dropped' }])
    await clock.pass(999)
    expect(gaps.values).toHaveLength(1)
    await clock.pass(1)
    expect(gaps.values).toHaveLength(2)
    await clock.pass(10_000)
    await log('agent.ipc: Dropping event to ipc.client: 10.0.0.1:1')
    expect(gaps.values).toHaveLength(3)
  })
})
