import { Subject } from 'rxjs'
import { type Client, type ClientOptions, createClient } from 'serfx'
import { SerfAgent } from '../support/agents/serf-agent'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import type { FakeAgent } from '../support/peers/fake-agent'
import { virtualClient } from '../support/peers/virtual-client'
import { block } from '../support/time/blocked'
import type { ManualClock } from '../support/time/manual-clock'
import { settle } from '../support/time/settle'
import { turn } from '../support/time/turn'
import type { Packable } from '../support/wire/pack'

describe('until of keepTags, on a real agent,', () => {
  /**
   * Keeps each set of tags with a call of its own. Returns a function that ends them all beside at most `count`
   * synchronous steps, and returns how many it has taken.
   */
  async function keep(client: Client, ...tagSets: Record<string, string>[]) {
    const stop$ = new Subject<void>()
    const calls = tagSets.map((tags) => observe(client.keepTags(tags, { until: stop$ })))
    for (const call of calls) await call.reaches(1)
    await valueOf(client.stats()) // An agent takes commands in order, so the stream for other programs is there.
    return async (step: number, count: number): Promise<number> => {
      stop$.next()
      let done = 0
      for (; done < count && !calls.every(({ ended }) => ended); done++) {
        block(step)
        await turn()
      }
      for (const call of calls) expect(await call.ends()).toMatchObject({ completed: true })
      return done
    }
  }

  it('removes the tags after a block of more than 5 s', async () => {
    await using agent = await SerfAgent.start()
    using client = createClient({ port: agent.port })
    const stop = await keep(client, { role: 'web' })
    await stop(5_500, 1)
    expect((await valueOf(client.stats())).tags).toEqual({})
  })

  it('removes the tags of two calls beside steps of 1 s', async () => {
    await using agent = await SerfAgent.start()
    // Each reply takes several steps, so a busy machine could use up the default timeout.
    using client = createClient({ port: agent.port, timeout: 60_000 })
    const stop = await keep(client, { role: 'web' }, { port: '80' })
    expect(await stop(1_000, 60)).toBeLessThan(60)
    expect((await valueOf(client.stats())).tags).toEqual({})
  })

  it('still leaves the tags that a successor keeps', async () => {
    await using agent = await SerfAgent.start()
    using client = createClient({ port: agent.port })
    using successor = createClient({ port: agent.port })
    const stop = await keep(client, { role: 'web', old: 'yes' })
    await keep(successor, { role: 'web' })
    await stop(5_500, 1)
    expect((await valueOf(client.stats())).tags).toEqual({ role: 'web' })
  })
})

/** Keeps a tag that an agent in memory already has. `scripts` are those that its `stats` lists. */
async function keeping(options: ClientOptions = {}, scripts: Record<string, string> = {}) {
  const setUp = virtualClient(options)
  const body = { agent: { name: 'fake' }, tags: { role: 'web' }, event_handlers: scripts }
  setUp.agent.answers.set('stats', () => ({ body }))
  const stop$ = new Subject<void>()
  const kept = observe(setUp.client.keepTags({ role: 'web' }, { until: stop$ }))
  await kept.reaches(1)
  await settle()
  const removed = (): unknown[] =>
    setUp.agent.asked('tags').flatMap(({ body }) => (body as { DeleteTags: string[] }).DeleteTags)
  const endQuery = (): void => {
    for (const { connection, seq } of setUp.agent.asked('query'))
      connection.reply(seq, { Type: 'done', From: '', Payload: null })
  }
  return { ...setUp, kept, removed, endQuery, stop: () => stop$.next() }
}

/** Works in steps until `keepTags` has ended, and returns how many ms that took. */
async function workUntilEnd(clock: ManualClock, kept: { ended: boolean }, step: number): Promise<number> {
  const start = clock.now()
  for (let done = 0; done < 100 && !kept.ended; done++) await clock.step(step)
  return clock.now() - start
}

describe('until of keepTags, in a busy process,', () => {
  it.each([
    ['without scripts', {}],
    ['beside a script for all queries', { 'query:': 'handler.sh' }],
  ])('removes the tags after a block that is longer than every timeout, %s', async (_name, scripts) => {
    const { clock, kept, removed, endQuery, stop } = await keeping({}, scripts)
    stop()
    clock.block(60_000)
    await clock.pass(1_000)
    endQuery()
    await clock.pass(0)
    expect(removed()).toEqual(['role'])
    expect(kept.completed).toBe(true)
  })

  it('gives the other programs a second to answer', async () => {
    const { agent, clock, stop } = await keeping()
    stop()
    await clock.pass(0)
    expect(agent.asked('query')).toMatchObject([{ body: { Name: 'keep-tags', Timeout: 1e9 } }])
  })

  it('does not give up if its query has ended during a block', async () => {
    const { clock, removed, endQuery, stop } = await keeping()
    stop()
    await clock.pass(800)
    clock.block(6_000)
    clock.fire()
    endQuery()
    await clock.pass(0)
    expect(removed()).toEqual(['role'])
  })

  it('waits for the whole query if a block has delayed its start', async () => {
    const { agent, clock, removed, endQuery, stop } = await keeping()
    agent.silent.add('stats')
    stop()
    await settle()
    agent.silent.clear()
    const stats = agent.asked('stats').at(-1)
    stats?.connection.reply(stats.seq, { agent: { name: 'fake' } })
    clock.block(6_000)
    expect(agent.asked('query')).toEqual([])
    await clock.pass(1_000)
    endQuery()
    await clock.pass(0)
    expect(removed()).toEqual(['role'])
  })

  describe.each([
    [250, 5_500],
    [1_000, 9_000],
  ])('with steps of %d ms, gives up', (step, afterFirstReply) => {
    it.each(['frozen', 'gone'])('after 5 s if the agent is %s', async (fault) => {
      const { agent, clock, kept, stop } = await keeping({ timeout: 0 })
      if (fault === 'frozen') agent.silent.add('stats')
      else {
        agent.refusing = true
        agent.drop()
      }
      stop()
      expect(await workUntilEnd(clock, kept, step)).toBe(5_000)
      expect(kept.completed).toBe(true)
    })

    it('a few steps later if the agent freezes after its first reply', async () => {
      const { agent, clock, kept, removed, stop } = await keeping({ timeout: 0 })
      agent.silent.add('query')
      stop()
      expect(await workUntilEnd(clock, kept, step)).toBe(afterFirstReply)
      expect(removed()).toEqual([])
    })
  })

  it('waits 20 steps for the change itself, which needs a new connection', async () => {
    const { agent, clock, kept, stop } = await keeping({ timeout: 0 }, { 'query:': 'handler.sh' })
    agent.silent.add('tags')
    stop()
    await settle()
    expect(await workUntilEnd(clock, kept, 1_000)).toBe(20_000)
  })

  it('gives up after 5 s in all, not counting a block', async () => {
    const { agent, clock, kept, endQuery, stop } = await keeping()
    agent.silent.add('tags')
    stop()
    clock.block(6_100) // Its first 100 ms count.
    await clock.pass(1_000)
    endQuery()
    await clock.pass(3_899)
    expect(kept.ended).toBe(false)
    await clock.pass(1)
    expect(kept.completed).toBe(true)
  })

  it('removes nothing if its query to the other programs times out', async () => {
    const { agent, clock, kept, removed, stop } = await keeping({ timeout: 1_000 })
    agent.silent.add('query')
    stop()
    clock.block(6_000)
    await clock.pass(10_000)
    expect(kept.completed).toBe(true)
    expect(removed()).toEqual([])
  })

  it('waits for its turn behind a slow tags() of the same client', async () => {
    const { agent, client, clock, removed, endQuery, stop } = await keeping()
    agent.silent.add('tags')
    observe(client.tags({ zone: 'a' }))
    stop()
    await settle()
    endQuery()
    for (let done = 0; done < 10; done++) await clock.step(1_000)
    for (const { connection, seq } of agent.asked('tags')) connection.reply(seq)
    await settle()
    expect(removed()).toEqual(['role'])
  })

  it('gives up after 5 s if a frozen agent keeps even its first call from getting a turn', async () => {
    const { agent, client, clock } = await keeping({ timeout: 0 })
    // The tag returns to the value of the older keepTags, so this one need not ask the other programs.
    const stop$ = new Subject<void>()
    const newer = observe(client.keepTags({ role: 'db' }, { until: stop$ }))
    await newer.reaches(1)
    agent.silent.add('tags')
    observe(client.tags({ zone: 'a' }))
    stop$.next()
    expect(await workUntilEnd(clock, newer, 1_000)).toBe(5_000)
  })

  it('leaves no timer when it is unsubscribed during the removal', async () => {
    const { client, clock, kept, stop } = await keeping()
    stop()
    await clock.step(1_000)
    kept.unsubscribe()
    client.close()
    expect(clock.due()).toEqual([])
  })
})

describe.each([40, 150, 600])('until of keepTags, after a pause of %d ms,', (pause) => {
  /** Begins the removal while the agent does not reply to `command`. Returns 1 s later. */
  async function withoutReplyTo(command: string, timeout = 1_000) {
    const setUp = await keeping({ timeout })
    setUp.agent.silent.add(command)
    setUp.stop()
    await setUp.clock.pass(90)
    setUp.clock.block(pause)
    await setUp.clock.pass(910 - pause)
    return setUp
  }

  function acceptSecondQuery(agent: FakeAgent) {
    const [, query] = agent.asked('query')
    if (!query) throw new Error('keepTags has not asked again')
    query.connection.reply(query.seq)
    return (record: Packable) => query.connection.reply(query.seq, record)
  }

  it('asks the other programs again if its query times out, and removes the tags', async () => {
    const { agent, kept, removed } = await withoutReplyTo('query')
    acceptSecondQuery(agent)({ Type: 'done', From: '', Payload: null })
    await settle()
    expect(removed()).toEqual(['role'])
    expect(kept.completed).toBe(true)
  })

  it('leaves the tags of a successor that answers the second query', async () => {
    const { agent, kept, removed } = await withoutReplyTo('query')
    const send = acceptSecondQuery(agent)
    send({ Type: 'response', From: 'fake', Payload: Buffer.from('["role"]') })
    send({ Type: 'done', From: '', Payload: null })
    await settle()
    expect(removed()).toEqual([])
    expect(kept.completed).toBe(true)
  })

  it('gives up when the second query times out, so that a drain succeeds', async () => {
    const { agent, client, clock, removed } = await withoutReplyTo('query')
    const drain = observe(client.drain({ timeout: 1_500 }))
    await clock.pass(1_000)
    expect(drain.completed).toBe(true)
    expect(agent.asked('query')).toHaveLength(2)
    expect(removed()).toEqual([])
  })

  it('removes nothing if the connection is lost during the second query', async () => {
    const { agent, clock, kept, removed } = await withoutReplyTo('query')
    agent.drop()
    await clock.pass(1_000)
    expect(kept.completed).toBe(true)
    expect(removed()).toEqual([])
  })

  it('gives both queries 5 s together', async () => {
    const { agent, clock, kept } = await withoutReplyTo('query', 4_000)
    await clock.pass(3_999)
    expect(agent.asked('query')).toHaveLength(2)
    expect(kept.ended).toBe(false)
    await clock.pass(1)
    expect(kept.completed).toBe(true)
  })

  it('gives up when the call before the query times out', async () => {
    const { kept, removed } = await withoutReplyTo('stats')
    expect(kept.completed).toBe(true)
    expect(removed()).toEqual([])
  })

  it('does not repeat a query that the agent refuses', async () => {
    const { agent, clock, removed, stop } = await keeping()
    agent.answers.set('query', () => ({ error: 'query exceeds limit of 1024 bytes' }))
    stop()
    clock.block(90 + pause)
    await clock.pass(0)
    expect(agent.asked('query')).toHaveLength(1)
    expect(removed()).toEqual(['role'])
  })
})

describe('until of keepTags, with short pauses,', () => {
  /** Each pause begins as a tick is due, so all of it is measured. Returns 1 ms before the 5 s end. */
  async function pauseFor(clock: ManualClock, pauses: number[]): Promise<void> {
    const end = clock.now() + 4_999
    for (const pause of pauses) await clock.step(100 + pause)
    await clock.pass(end - clock.now())
  }

  it.each([[[40]], [[250]], [[100, 100, 50]]])(
    'gives up before a drain of 5 s fails, if the agent is gone and they take %j ms',
    async (pauses) => {
      const { agent, client, clock, kept, stop } = await keeping()
      agent.refusing = true
      agent.drop()
      stop()
      const drain = observe(client.drain({ timeout: 5_000 }))
      await pauseFor(clock, pauses)
      expect(kept.ended).toBe(false)
      await clock.step(1)
      expect(await drain.ends()).toMatchObject({ completed: true, error: undefined })
    },
  )

  it('waits longer once they take more than 250 ms in all', async () => {
    const { agent, clock, kept, stop } = await keeping()
    agent.silent.add('tags')
    stop()
    await pauseFor(clock, [200, 51])
    await clock.pass(251)
    expect(kept.ended).toBe(false)
    await clock.pass(1)
    expect(kept.completed).toBe(true)
  })
})

describe('until of keepTags, in an idle process,', () => {
  it('gives up after 5 s, although every timer is a few ms late', async () => {
    const { agent, clock, kept, endQuery, stop } = await keeping()
    agent.silent.add('tags')
    stop()
    await clock.pass(1_000)
    endQuery()
    await settle()
    // The first step that ends after the 4 s that remain.
    expect(await workUntilEnd(clock, kept, 105)).toBe(4_095)
  })

  it('removes the tags although its query to the other programs times out', async () => {
    const { agent, clock, removed, stop } = await keeping({ timeout: 1_000 })
    agent.silent.add('query')
    stop()
    await clock.pass(1_000)
    expect(removed()).toEqual(['role'])
  })
})
