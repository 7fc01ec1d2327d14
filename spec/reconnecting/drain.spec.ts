import { promisify } from 'node:util'
import {
  bufferTime,
  concatMap,
  delayWhen,
  map,
  NEVER,
  type Observable,
  repeat,
  share,
  Subject,
  take,
  takeUntil,
} from 'rxjs'
import { type Client, createClient, ofQuery, respond } from 'serfx'
import { agentKinds, type Agent, stopAll } from '../support/agents/agents'
import { observe } from '../support/observe/recording'
import { failureOf } from '../support/observe/failure'
import { valueOf, valuesOf } from '../support/observe/values'

const CLOSED = { code: 'CLOSED', message: expect.stringContaining('was ended by drain()') }

describe.each(agentKinds)('drain, $kind', ({ start }) => {
  let agent: Agent
  let client: Client
  let other: Client

  beforeEach(async () => {
    agent = await start()
    client = createClient({ port: agent.port })
    other = createClient({ port: agent.port })
  })

  afterEach(async () => {
    client.close()
    other.close()
    await stopAll(agent)
  })

  it('finishes the answers in flight, with all that they need, and then closes', async () => {
    const release = new Subject<void>()
    const asked = new Subject<void>()
    const answered = observe(
      client.stream('query:size').pipe(
        ofQuery('size'),
        respond(() => {
          asked.next()
          return release.pipe(
            concatMap(() => client.members()),
            map(({ length }) => `${length} member`),
          )
        }),
      ),
    )
    await valueOf(client.stats()) // an agent takes commands in order, so the stream is there
    const seen = observe(asked)
    const answer = valuesOf(other.query('size', '', { timeout: 10_000, until: { responses: 1 } }))
    await seen.reaches(1)

    const [drained, again] = [observe(client.drain()), observe(client.drain())]
    const late = observe(other.query('size', '', { timeout: 300 }))
    await late.ends()
    expect(drained.ended).toBe(false)
    expect(answered.ended).toBe(false)
    release.next()
    expect((await answer).map(({ text }) => text)).toEqual(['1 member'])
    for (const one of [drained, again]) {
      await one.ends()
      expect(one).toMatchObject({ values: [undefined], completed: true })
    }
    // The second query came after `drain()`, and nobody took it.
    expect(answered).toMatchObject({ completed: true })
    expect(answered.values).toHaveLength(1)
    expect(seen.values).toHaveLength(1)
    expect(await failureOf(client.members())).toMatchObject(CLOSED)
    expect(await failureOf(client.stream('user'))).toMatchObject(CLOSED)
  })

  it('refuses new subscriptions and a first lookup during an answer, but not members', async () => {
    const asked = new Subject<void>()
    const seen = observe(asked)
    observe(client.stream('query:work').pipe(respond(() => (asked.next(), NEVER))))
    await valueOf(client.stats())
    observe(other.query('work', '', { timeout: 60_000 }))
    await seen.reaches(1)

    observe(client.drain())
    expect(await failureOf(client.stream('user:cancel'))).toMatchObject(CLOSED)
    expect(await failureOf(client.membership())).toMatchObject(CLOSED)
    expect(await failureOf(client.monitor())).toMatchObject(CLOSED)
    expect(await failureOf(client.keepTags({ role: 'web' }))).toMatchObject(CLOSED)
    await expect(promisify(client.lookup)('web.role.serf')).rejects.toMatchObject(CLOSED)
    expect(await valueOf(client.members())).toHaveLength(1)
  })

  it('waits for an answer when that of another subscriber was too large', async () => {
    const lookedUp = new Subject<void>()
    const tooLarge = observe(
      client.stream('query').pipe(respond(() => 'x'.repeat(2_000), { onError: () => undefined })),
    )
    const arrived = observe(client.stream('query:price'))
    observe(
      client.stream('query:price').pipe(
        delayWhen(() => lookedUp),
        respond(() => '42'),
      ),
    )
    await valueOf(client.stats())
    const answer = valuesOf(other.query('price', '', { timeout: 10_000, until: { responses: 1 } }))
    await Promise.all([tooLarge.reaches(1), arrived.reaches(1)])
    const drained = observe(client.drain())
    await valueOf(other.stats())
    expect(drained.ended).toBe(false)
    lookedUp.next()
    expect((await answer).map(({ text }) => text)).toEqual(['42'])
    await drained.ends()
  })

  it('waits for an answer from elsewhere after respond has got undefined', async () => {
    const passedOn = observe(client.stream('query').pipe(respond(() => undefined)))
    await valueOf(client.stats())
    const answer = valueOf(other.query('report', '', { timeout: 10_000, until: { responses: 1 } }))
    const [query] = await passedOn.reaches(1)
    const drained = observe(client.drain())
    await valueOf(client.stats())
    await valueOf(query?.respond('ready') ?? NEVER)
    expect((await answer).text).toBe('ready')
    await drained.ends()
  })

  it('lets a stream deliver its last batch before draining$ emits', async () => {
    const events$ = client.stream('user')
    const arrived = observe(events$)
    const batches = observe(events$.pipe(bufferTime(60_000), takeUntil(client.draining$)))
    const repeated = observe(events$.pipe(repeat(), takeUntil(client.draining$)))
    await valueOf(client.event('audit'))
    await arrived.reaches(1)
    await valueOf(client.drain())
    expect(batches.values).toEqual([arrived.values])
    expect(repeated).toMatchObject({ completed: true, error: undefined })
  })

  it.each<[string, () => string | undefined]>([
    ['nobody here answers', () => undefined],
    ['another program has answered first', () => 'too late'],
  ])('succeeds within its limit after a query that %s', async (_, answer) => {
    const otherHasAnswered = new Subject<void>()
    const handled = observe(client.stream('query').pipe(respond(() => otherHasAnswered.pipe(map(answer)))))
    const arrived = observe(client.stream('query').pipe(respond(() => undefined)))
    observe(other.stream('query').pipe(respond(() => 'first')))
    await Promise.all([valueOf(client.stats()), valueOf(other.stats())])
    await valuesOf(other.query('load', '', { timeout: 10_000, until: { responses: 1 } }))
    await arrived.reaches(1)
    otherHasAnswered.next()
    await handled.reaches(1)
    expect(await valuesOf(client.drain({ timeout: 500 }))).toEqual([undefined])
  })

  it('does not wait for the question of another keepTags, to which it has nothing to say', async () => {
    const kept = observe(client.keepTags({ role: 'web' }))
    const asked = observe(client.stream('query:keep-tags'))
    await kept.reaches(1)
    observe(other.query('keep-tags', '["version"]', { timeout: 300 }))
    await asked.reaches(1)
    expect(await valuesOf(client.drain({ timeout: 4_000 }))).toEqual([undefined])
  })

  it('finishes a queryProgress that has not sent its query yet', async () => {
    const progress$ = client.queryProgress('nobody', '', { timeout: 300 }).pipe(share())
    const drained = observe(
      progress$.pipe(
        take(1),
        concatMap(() => client.drain()),
      ),
    )
    const progress = observe(progress$)
    await Promise.all([drained.ends(), progress.ends()])
    expect(progress).toMatchObject({ completed: true, error: undefined })
    expect(progress.values.at(-1)).toMatchObject({ done: true, missing: [agent.name] })
  })

  it('lets no command begin, except for an answer, and so ends a loop', async () => {
    const polled = observe(client.query('load', '', { timeout: 100 }).pipe(repeat()))
    const several = observe(client.query('load', '', { timeout: 300, until: 'everyone' }))
    const draining = observe(client.draining$)
    await valueOf(client.members())
    expect(draining.ended).toBe(false)
    const drained = observe(client.drain())
    expect(draining).toMatchObject({ values: [undefined], completed: true })
    await polled.ends()
    expect(polled.error).toMatchObject(CLOSED)
    await drained.ends()
    expect(several).toMatchObject({ completed: true, error: undefined })
  })

  it('closes after its limit, and says what was given up', async () => {
    const asked = new Subject<void>()
    const working = observe(client.stream('query:work').pipe(respond(() => (asked.next(), NEVER))))
    const begun = observe(asked)
    await valueOf(client.stats())
    observe(other.query('work', '', { timeout: 300 }))
    await begun.reaches(1)
    expect(() => client.drain(100 as never)).toThrow('the options of drain must be an object, not 100')
    expect(await failureOf(client.drain({ timeout: 100 }))).toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringContaining('the answer to "work"'),
    })
    expect(working.ended).toBe(false) // what it works on is up to the service
    expect(await failureOf(client.members())).toMatchObject(CLOSED)
  })

  it('keeps its limit behind a wrapper that adds undefined', async () => {
    observe(client.query('nobody', '', { timeout: 60_000 }))
    await valueOf(client.members())
    const drain: (options: { timeout: number }, more: undefined) => Observable<void> = client.drain
    expect(await failureOf(drain({ timeout: 100 }, undefined))).toMatchObject({ code: 'TIMEOUT' })
  })

  it('closes after its limit even if its subscriber has gone', async () => {
    const query = observe(client.query('nobody', '', { timeout: 60_000 }))
    await valueOf(client.members())
    observe(client.drain({ timeout: 100 })).unsubscribe()
    expect((await query.ends()).error).toMatchObject({ code: 'CLOSED' })
  })

  it('finishes commands and queries, and completes everything that has no end', async () => {
    const endless = [
      observe(client.stream()),
      observe(client.monitor()),
      observe(client.membership()),
      observe(client.keepTags({ role: 'web' })),
    ]
    await endless[3]?.reaches(1)
    const query = observe(client.query('nobody', '', { timeout: 300 }))
    const drained = observe(client.drain())
    expect(endless.map(({ completed }) => completed)).toEqual([true, true, true, true])
    await drained.ends()
    expect(query).toMatchObject({ completed: true, error: undefined })
    expect((await valueOf(other.stats())).tags).toEqual({ role: 'web' })
  })

  it('ends a client that does nothing, and one that is closed', async () => {
    {
      await using disposed = client
      expect(disposed).toBe(client)
    }
    await valueOf(client.drain())
    other.close()
    await valueOf(other.drain())
  })

  it('is cut short by close()', async () => {
    const query = observe(client.query('nobody', '', { timeout: 60_000 }))
    await valueOf(client.members())
    const drained = observe(client.drain())
    client.close()
    await drained.ends()
    expect(query.error).toMatchObject({ code: 'CLOSED' })
  })
})
