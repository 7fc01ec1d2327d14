import { EMPTY, switchMap } from 'rxjs'
import { Backoff } from '../../lib/client/reconnecting/backoff'
import { observe } from '../support/observe/recording'
import { settle } from '../support/time/settle'
import { virtualClient } from '../support/peers/virtual-client'
import { userEvent } from '../support/wire/wire-records'
import { valueOf } from '../support/observe/values'

describe('the connection of a client', () => {
  it('comes back after a loss although nothing is subscribed, for those who wait for its status', async () => {
    const { client, agent, clock, status } = virtualClient()
    const seen: unknown[] = []
    client.members().subscribe()
    const events$ = client.status$.pipe(switchMap((now) => (now === 'ready' ? client.stream() : EMPTY)))
    events$.subscribe((event) => seen.push(event))
    await settle()
    agent.refusing = true
    agent.drop()
    await clock.pass(120_000)
    expect(status.values.slice(2)).toEqual(['ready', 'reconnecting'])
    agent.refusing = false
    await clock.pass(10_000)
    agent.emit(userEvent('n'))
    await settle()
    expect(seen).toMatchObject([{ name: 'n' }])
  })

  it('is tried no more often when commands keep coming while the agent is away', async () => {
    const { client, agent, clock } = virtualClient({ timeout: 1_500 })
    await valueOf(client.members())
    agent.refusing = true
    agent.drop()
    await clock.pass(1_000)
    const { dials } = agent
    for (let count = 0; count < 100; count++) {
      observe(client.members())
      await clock.pass(50)
    }
    // No pause is longer than a third of the timeout.
    expect(agent.dials - dials).toBe(10)
  })

  it('is tried within 100 ms for each call while there has never been an agent', async () => {
    const { client, agent, clock } = virtualClient()
    agent.refusing = true
    for (let count = 0; count < 12; count++) {
      const members = observe(client.members())
      await clock.pass(100)
      expect(members.error).toMatchObject({ code: 'ECONNREFUSED' })
    }
  })

  it('is made again after a loss, with doubling pauses', async () => {
    const { client, agent, clock, status, gaps } = virtualClient({ timeout: 0 })
    const stream = observe(client.stream('user'))
    await clock.pass(60_000)
    agent.refusing = true
    agent.drop()
    await settle()
    const dials = [agent.dials]
    for (const delay of [100, 200, 400, 800, 1_600, 3_200, 6_400, 10_000, 10_000]) {
      await clock.pass(delay - 1)
      dials.push(agent.dials)
      await clock.pass(1)
      dials.push(agent.dials)
    }
    expect(dials).toEqual([1, ...Array.from({ length: 9 }, (_, index) => [index + 1, index + 2]).flat()])
    expect(status.values.slice(2)).toEqual(['ready', 'reconnecting'])
    agent.refusing = false
    await clock.pass(10_000)
    expect(status.values.at(-1)).toBe('ready')
    agent.emit({ Event: 'user', Name: 'n', LTime: 1, Payload: null, Coalesce: true })
    await settle()
    expect(stream).toMatchObject({ values: [{ name: 'n' }], error: undefined })
    expect(gaps.values).toMatchObject([{ reason: 'reconnected', at: expect.any(Date) }])
    // It lasts for a second: the next loss begins with the first delay again.
    await clock.pass(1_000)
    agent.drop()
    await clock.pass(100)
    expect(status.values.slice(-2)).toEqual(['reconnecting', 'ready'])
  })

  it('backs off from an agent that accepts connections and closes them at once', async () => {
    const { client, agent, clock } = virtualClient()
    observe(client.stream())
    await settle()
    for (const delay of [100, 200, 400, 800]) {
      const { dials } = agent
      agent.drop()
      await settle()
      expect(clock.due()[0]).toBe(delay)
      await clock.pass(delay - 1)
      expect(agent.dials).toBe(dials)
      await clock.pass(1)
      expect(agent.dials).toBe(dials + 1)
    }
  })

  it.each([0, 10_000, 1_000])(
    'is tried for at least the pauses of maxRetries with a timeout of %d',
    async (timeout) => {
      const { client, agent, clock } = virtualClient({ timeout, reconnect: { maxRetries: 8 } })
      const stream = observe(client.stream())
      await settle()
      agent.refusing = true
      agent.drop()
      const pauses = 100 + 200 + 400 + 800 + 1_600 + 3_200 + 6_400 + 10_000
      await clock.pass(pauses - 1)
      expect(stream.error).toBeUndefined()
      await clock.pass(pauses / 3)
      expect(stream.error).toMatchObject({ code: 'ECONNREFUSED' })
    },
  )

  it('is given up after maxRetries failed attempts, and has all of them again at the next subscription', async () => {
    const { client, agent, clock, status } = virtualClient({ timeout: 0, reconnect: { maxRetries: 3 } })
    const stream = observe(client.stream())
    await settle()
    agent.refusing = true
    agent.drop()
    await clock.pass(100 + 200)
    expect(stream.error).toBeUndefined()
    const waiting = observe(client.event('x'))
    await clock.pass(400)
    const message = expect.stringContaining('gave up, because the option maxRetries is 3')
    for (const { error } of [stream, waiting])
      expect(error).toMatchObject({ name: 'ConnectionError', message })
    expect(status.values.slice(2)).toEqual(['ready', 'reconnecting', 'idle'])
    expect(clock.due({ held: true })).toEqual([])
    agent.refusing = false
    const later = observe(client.stream('user'))
    await clock.pass(800)
    agent.refusing = true
    agent.drop()
    await settle()
    for (let attempt = 1; attempt <= 3; attempt++) {
      expect(status.values.at(-1)).toBe('reconnecting')
      expect(later.error).toBeUndefined()
      await clock.pass(800 * 2 ** attempt)
    }
    expect(later.error).toMatchObject({ message })
  })

  it('with reconnect: false a loss errors everything, and the next subscription connects again', async () => {
    const { client, agent, status, clock } = virtualClient({ reconnect: false })
    agent.silent.add('members')
    const lost = [observe(client.stream()), observe(client.members())]
    await settle()
    agent.drop()
    await settle()
    const why = expect.stringContaining('does not reconnect')
    for (const { error } of lost) expect(error).toMatchObject({ code: 'CONNECTION_LOST', message: why })
    expect(status.values).toEqual(['idle', 'connecting', 'ready', 'idle'])
    expect(clock.due({ held: true })).toEqual([])
    const later = observe(client.stats())
    await clock.pass(100)
    expect(later.completed).toBe(true)
    agent.drop()
    agent.refusing = true
    const refused = observe(client.stats())
    await clock.pass(200)
    expect(refused.error).toMatchObject({ code: 'ECONNREFUSED' })
  })

  it('can be used again in callbacks of errors and of the status', async () => {
    const { client, agent, clock, status } = virtualClient()
    const inner: ReturnType<typeof observe>[] = []
    agent.silent.add('event')
    client.event('x').subscribe({ error: () => inner.push(observe(client.members())) })
    const watching = client.status$.subscribe((now) => {
      if (inner.length < 10) inner.push(observe(client.stats()))
      if (now === 'ready') inner.push(observe(client.stream('user')))
    })
    await settle()
    agent.drop()
    await clock.pass(1_000)
    watching.unsubscribe()
    expect(inner.length).toBeGreaterThan(4)
    expect(inner.every(({ error }) => error === undefined)).toBe(true)
    expect(status.values).toEqual(['idle', 'connecting', 'ready', 'reconnecting', 'ready'])
  })
})

it('the pause before an attempt to connect is random, from 0 to a limit that doubles', () => {
  const drawn = [0, 0.9, 0, 0.5]
  const backoff = new Backoff({ initialDelay: 100, maxDelay: 10_000 }, Infinity, () => drawn.shift() ?? 0)
  expect([0, 1, 2, 3].map(() => backoff.nextPause().duration)).toEqual([0, 180, 0, 400])
})
