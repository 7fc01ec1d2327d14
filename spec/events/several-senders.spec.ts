import * as fc from 'fast-check'
import { EventTraffic } from '../../lib/client/event-limit/event-traffic'
import { numbers, withQueue } from '../support/peers/gossip-queue'
import { turn } from '../support/time/turn'

/** A client whose agent has a full queue, so that every event which is checked is refused. */
function withFullQueue() {
  const setUp = withQueue()
  const { clock, queue, send } = setUp
  queue.length = 1_000
  /** In each round, this client and the others send so many events. Resolves to how many of its own have failed. */
  async function refusedIn(rounds: number, { own = 5, others = 0, pause = 100 } = {}): Promise<number> {
    const events = []
    for (let round = 0; round < rounds; round++) {
      queue.ltime += others
      events.push(...send(own))
      await turn()
      await clock.step(pause)
    }
    return events.filter(({ completed }) => !completed).length
  }
  return { ...setUp, refusedIn }
}

it("a flow reads the agent's clock with its 41st event, and then after every 20", async () => {
  const { agent, refusedIn } = withFullQueue()
  await refusedIn(20)
  const commands = agent.commands.filter((command) => command !== 'handshake')
  const eventsBefore = commands.flatMap((command, index) => (command === 'stats' ? [index] : []))
  expect(eventsBefore.map((index, earlierSamples) => index - earlierSamples)).toEqual([40, 60, 80])
})

it('a sender of five events a second never reads it', async () => {
  const { agent, refusedIn } = withFullQueue()
  await refusedIn(300, { own: 1, others: 50, pause: 200 })
  expect(agent.asked('stats')).toHaveLength(0)
})

it('a flow within the limit is refused if all senders together exceed it', async () => {
  expect(await withFullQueue().refusedIn(50, { others: 0 })).toBe(0)
  expect(await withFullQueue().refusedIn(50, { others: 10 })).toBeGreaterThan(0)
})

it('it is not refused while the queue has room', async () => {
  const { queue, refusedIn } = withFullQueue()
  for (let seconds = 0; seconds < 20; seconds++) {
    queue.length = 0
    expect(await refusedIn(10, { others: 10 })).toBe(0)
  }
})

it('a service with 20 events a second is not refused beside a batch', async () => {
  expect(await withFullQueue().refusedIn(600, { own: 2, others: 10 })).toBe(0)
})

it.each([40, 60, 100])('nor is one that sends them in lumps of %i', async (size) => {
  const { clock, queue, refusedIn } = withFullQueue()
  for (let lump = 0; lump < 20; lump++) {
    expect(await refusedIn(size / 10, { own: 10, pause: 0 })).toBe(0)
    queue.ltime += 5 * size
    await clock.step(50 * size)
  }
})

it.each([
  [21, 'as soon as', 0],
  [15, 'later than', -1],
])('a worker that has been idle for %i s counts the others %s a new one', async (seconds, _, sign) => {
  const [fresh, idle] = [withFullQueue(), withFullQueue()]
  await idle.refusedIn(20)
  await idle.clock.step(seconds * 1_000)
  const more = (await idle.refusedIn(50, { others: 15 })) - (await fresh.refusedIn(50, { others: 15 }))
  expect(Math.sign(more)).toBe(sign)
})

it('three senders of lumps are not refused if they keep to the limit together', async () => {
  const { clock, refusedIn } = withFullQueue()
  for (let lump = 0; lump < 20; lump++) {
    // This one sends 60 every 2 s, and the other two 80 each every 8 s.
    expect(await refusedIn(6, { own: 10, others: lump % 4 === 3 ? 27 : 0, pause: 0 })).toBe(0)
    await clock.step(2_000)
  }
})

it("another sender's single burst does not end a flow", async () => {
  const { queue, refusedIn } = withFullQueue()
  await refusedIn(50)
  queue.ltime += 400
  expect(await refusedIn(100)).toBe(0)
})

it('a jump of the clock counts for nothing, even if the others are ahead', async () => {
  const { queue, refusedIn } = withFullQueue()
  await refusedIn(50)
  await refusedIn(12, { others: 15 })
  queue.ltime += 5_000
  expect(await refusedIn(100)).toBe(0)
})

it.each([
  ['refuses a flow if the agent reports it at once', 0, true],
  ['is over if the agent reports it only 3 s later', 3_000, false],
])('a flood of other senders %s', async (_, delay, isRefused) => {
  const { agent, clock, queue, refusedIn, send } = withFullQueue()
  await refusedIn(49)
  await refusedIn(11, { others: 30 })
  for (const command of ['stats', 'event']) agent.silent.add(command)
  send(1)
  await clock.step(delay)
  agent.silent.clear()
  const [sampling, event] = [agent.asked('stats').at(-1), agent.asked('event').at(-1)]
  sampling?.connection.reply(sampling.seq, { serf: { event_time: String(queue.ltime) } })
  event?.connection.reply(event.seq)
  await turn()
  expect((await refusedIn(20)) > 0).toBe(isRefused)
})

it.each([{ error: 'out of order' }, { body: { serf: { event_time: 'soon' } } }])(
  'the reply %j to a sample fails no event',
  async (answer) => {
    const { agent, refusedIn } = withFullQueue()
    agent.answers.set('stats', () => answer)
    expect(await refusedIn(100)).toBe(0)
    expect(agent.asked('stats')).toHaveLength(23)
  },
)

it('the sample ends with its event, so it keeps no process alive while the agent is down', async () => {
  const { agent, client, clock, refusedIn } = withFullQueue()
  await refusedIn(8)
  agent.refusing = true
  agent.drop()
  await clock.pass(0)
  const event = client.event('the 41st').subscribe()
  await clock.pass(0)
  expect(clock.due({ held: true })).not.toEqual([])
  event.unsubscribe()
  await clock.pass(0)
  expect(clock.due({ held: true })).toEqual([])
})

it('for a single sender, nothing changes but those requests', async () => {
  const phase = fc.record({
    rounds: fc.integer({ min: 1, max: 60 }),
    events: fc.oneof(fc.integer({ min: 1, max: 19 }), fc.constantFrom(1, 5, 20, 100)),
    bytes: fc.constantFrom(0, 50, 450),
    pause: fc.oneof(fc.nat(400), fc.constantFrom(0, 20, 100, 2_000, 31_000)),
    queued: fc.constantFrom(0, 200, 1_000),
  })
  type Phases = (typeof phase extends fc.Arbitrary<infer Phase> ? Phase : never)[]
  let samples = 0

  /** When each event has ended, and how; the order in which the agent has got them; and how often it was asked. */
  async function play(phases: Phases) {
    const { agent, client, clock, queue, sent } = withQueue()
    const ends: string[] = []
    let id = 0
    for (const { rounds, events, bytes, pause, queued } of phases)
      for (let round = 0; round < rounds; round++) {
        queue.length = queued
        for (const name of numbers(events).map(() => String(id++)))
          client.event(name, 'x'.repeat(bytes)).subscribe({
            complete: () => ends.push(`${name} sent at ${clock.now()}`),
            error: () => ends.push(`${name} refused at ${clock.now()}`),
          })
        for (let turns = 0; ends.length < id; turns++) {
          if (turns === 1_000) throw new Error(`${id - ends.length} events have not ended`)
          await turn()
        }
        await clock.step(pause)
      }
    client.close()
    return { ends, sent: sent(), stats: agent.asked('stats').length }
  }

  await fc.assert(
    fc.property(fc.array(phase, { minLength: 1, maxLength: 6 }), async (phases) => {
      const sampling = jest.spyOn(EventTraffic.prototype, 'sampleIfDue')
      const withSamples = await play(phases)
      const count = sampling.mock.results.filter(({ value }) => value !== undefined).length
      sampling.mockReturnValue(undefined)
      const without = await play(phases)
      sampling.mockRestore()
      samples += count
      expect(withSamples).toEqual({ ...without, stats: without.stats + count })
    }),
    { numRuns: 60 },
  )
  expect(samples).toBeGreaterThan(60)
})
