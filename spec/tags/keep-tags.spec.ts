import { BehaviorSubject, NEVER, type Observable, of, Subject, switchMap, throwError } from 'rxjs'
import { type Client, type ClientOptions, createClient } from 'serfx'
import { SerfAgent } from '../support/agents/serf-agent'
import { observe } from '../support/observe/recording'
import { recordWarnings } from '../support/observe/warnings'
import { valueOf } from '../support/observe/values'
import { type Tags, taggedNode } from '../support/peers/tagged-node'
import { settle } from '../support/time/settle'
import { until } from '../support/time/until'
import { needs } from '../support/run/needs'

describe('keepTags, on a real agent', () => {
  let agent: SerfAgent
  let observer: Client
  let clients: Client[]
  beforeEach(async () => {
    agent = await SerfAgent.start({ name: 'web-1', tags: { zone: 'a' }, reloadable: true })
    clients = []
    observer = open()
  })
  afterEach(async () => {
    for (const client of clients) client.close()
    await agent.stop()
  })

  /** Clients have a connection each, as programs do. */
  function open(): Client {
    const client = createClient({ port: agent.port, reconnect: { initialDelay: 10, maxDelay: 50 } })
    clients.push(client)
    return client
  }

  /** Keeps tags, and waits until they are set and the client answers the other programs. */
  async function keep(client: Client, tags: Tags | Observable<Tags>, stop$: Observable<void> = NEVER) {
    const kept = observe(client.keepTags(tags, { until: stop$ }))
    await kept.reaches(1)
    await valueOf(client.stats()) // An agent takes commands in order, so the stream is there.
    return kept
  }

  const sorted = (tags: Tags) => JSON.stringify(Object.entries(tags).sort())
  const tagsOf = async (client: Client) => (await valueOf(client.stats())).tags
  const hasTags = (expected: Tags) =>
    until(`the tags ${sorted(expected)}`, async () => sorted(await tagsOf(observer)) === sorted(expected))

  needs('unix').it(
    'sets the tags again when the agent restarts or is reloaded, and when another program changes them',
    async () => {
      const tags$ = new BehaviorSubject<Tags>({ role: 'web', state: 'up' })
      const kept = await keep(open(), tags$)
      await hasTags({ zone: 'a', role: 'web', state: 'up' })
      agent = await agent.restarted()
      await kept.reaches(2)
      await hasTags({ zone: 'a', role: 'web', state: 'up' })
      await valueOf(observer.tags({ role: 'db', own: 'x' }))
      await kept.reaches(3)
      await hasTags({ zone: 'a', role: 'web', state: 'up', own: 'x' })
      tags$.next({ role: 'web' })
      await kept.reaches(4)
      await hasTags({ zone: 'a', role: 'web', own: 'x' })
      // This comes last, because a repeated reload would remove `own` and add to the count.
      await agent.reload()
      await kept.reaches(5)
      await hasTags({ zone: 'a', role: 'web' })
      tags$.next({ role: 'x'.repeat(600) })
      await kept.ends()
      expect(kept.error).toMatchObject({ code: 'AGENT_ERROR', command: 'tags' })
    },
  )

  it.each(['a later value', 'until'])('removes all tags at %s, even if one has no name', async (how) => {
    const tags$ = new BehaviorSubject<Tags>({ role: 'web', '': '' })
    const stop$ = new Subject<void>()
    await keep(open(), tags$, stop$)
    await hasTags({ zone: 'a', role: 'web', '': '' })
    if (how === 'until') stop$.next()
    else tags$.next({})
    await hasTags({ zone: 'a' })
  })

  it('leaves the tags of a new release alone when the old one ends soon', async () => {
    const stop$ = new Subject<void>()
    const old = await keep(open(), { role: 'web', http: '80', version: '1' }, stop$)
    await keep(open(), { role: 'web', version: '2' })
    expect(await tagsOf(observer)).toEqual({ zone: 'a', role: 'web', http: '80', version: '2' })
    stop$.next()
    await old.ends()
    expect(old).toMatchObject({ values: [undefined], completed: true })
    expect(await tagsOf(observer)).toEqual({ zone: 'a', role: 'web', version: '2' })
  })

  it('leaves the tags that another program keeps with several calls', async () => {
    const stop$ = new Subject<void>()
    const old = await keep(open(), { role: 'web', http: '80', old: 'yes' }, stop$)
    const next = open()
    await keep(next, { role: 'web' })
    await keep(next, { http: '80' })
    stop$.next()
    await old.ends()
    expect(await tagsOf(observer)).toEqual({ zone: 'a', role: 'web', http: '80' })
  })

  it('leaves a tag that its client sets with tags() after until has emitted', async () => {
    const [client, stop$] = [open(), new Subject<void>()]
    const kept = await keep(client, { role: 'web', state: 'ready' }, stop$)
    stop$.next()
    await valueOf(client.tags({ state: 'draining' }))
    await kept.ends()
    expect(await tagsOf(observer)).toEqual({ zone: 'a', state: 'draining' })
  })

  it('sets what it was given before drain() ends', async () => {
    const client = open()
    const kept = observe(client.keepTags({ role: 'web' }))
    await valueOf(client.drain())
    expect(kept).toMatchObject({ completed: true, error: undefined })
    expect(await tagsOf(observer)).toEqual({ zone: 'a', role: 'web' })
  })

  it('takes new tags only until drain() begins', async () => {
    const client = open()
    const tags$ = new BehaviorSubject({ version: '1' })
    await observe(client.keepTags(tags$)).reaches(1)
    tags$.next({ version: '2' })
    client.draining$.subscribe(() => tags$.next({ version: '3' }))
    await valueOf(client.drain())
    expect(await tagsOf(observer)).toEqual({ zone: 'a', version: '2' })
  })

  it('removes its tags at drain() if until is draining$', async () => {
    const client = open()
    await keep(client, { role: 'web' }, client.draining$)
    await valueOf(client.drain())
    expect(await tagsOf(observer)).toEqual({ zone: 'a' })
  })

  it('removes its tags if one signal first begins a drain and then reaches until', async () => {
    const client = open()
    const signal$ = new Subject<void>()
    const drained = observe(signal$.pipe(switchMap(client.drain)))
    await keep(client, { role: 'web' }, signal$)
    signal$.next()
    await drained.reaches(1)
    expect(await tagsOf(observer)).toEqual({ zone: 'a' })
  })

  needs('unix').it('loses no tag of four services of one node that restart all the time', async () => {
    const services = ['invoices', 'mails', 'reports', 'thumbnails']
    // If one fails, the others must not go on with the agent of the next spec.
    const outcomes = await Promise.allSettled(
      services.map(async (name) => {
        for (let start = 1; start <= 10; start++) {
          const client = open()
          await keep(client, { [name]: `start ${start}` })
          if (start < 10) client.close()
          if (start === 5) await agent.reload()
        }
      }),
    )
    expect(outcomes.filter(({ status }) => status === 'rejected')).toEqual([])
    await hasTags({ zone: 'a', ...Object.fromEntries(services.map((name) => [name, 'start 10'])) })
  })
})

describe('keepTags', () => {
  /** Keeps the tags that `tags$` emits until `until$` does. */
  async function keeping(options?: ClientOptions) {
    const setUp = taggedNode(options)
    const [tags$, until$] = [new Subject<Tags>(), new Subject<void>()]
    const seen = observe(setUp.client.keepTags(tags$, { until: until$ }))
    await settle()
    return { ...setUp, tags$, until$, seen }
  }

  const times = (count: number) => Array<undefined>(count).fill(undefined)

  it('sends nothing before it is subscribed, and tells a second subscriber that the tags are set', async () => {
    const { client, agent } = taggedNode()
    const kept$ = client.keepTags({ role: 'web' })
    await settle()
    expect(agent.dials).toBe(0)
    const seen = [observe(kept$)]
    await settle()
    seen.push(observe(kept$))
    await settle()
    expect(agent.asked('tags')).toHaveLength(1)
    for (const one of seen) expect(one).toMatchObject({ values: [undefined], ended: false })
  })

  it('sets a missing tag at the next check, and one with another value at the check after that', async () => {
    const { client, clock, node: own } = taggedNode()
    const seen = observe(client.keepTags({ role: 'web', version: '1' }))
    await settle()
    own.tags = { version: '2' }
    await clock.pass(3_000)
    expect(own.tags).toEqual({ role: 'web', version: '2' })
    await clock.pass(3_000)
    expect(own.tags).toEqual({ role: 'web', version: '1' })
    expect(seen.values).toHaveLength(3)
  })

  it('waits for the first connection without a limit, with waitOnFirstConnect', async () => {
    // A shorter timeout means more attempts, and the manual clock needs some real time for each.
    const { client, agent, clock, node: own } = taggedNode({ waitOnFirstConnect: true, timeout: 10_000 })
    agent.refusing = true
    const seen = observe(client.keepTags({ role: 'web' }))
    await clock.pass(600_000)
    expect(seen.ended).toBe(false)
    agent.refusing = false
    await clock.pass(10_000)
    expect(own.tags).toEqual({ role: 'web' })
  })

  it.each([
    'gives no reply to tags',
    'gives no reply to stats',
    'gives no reply to stream',
    'refuses for another reason than the size',
  ])('tries again when the agent %s', async (fault) => {
    using warnings = recordWarnings()
    const { client, agent, clock, node: own } = taggedNode({ timeout: 1_000 })
    const set = agent.answers.get('tags')
    if (fault.startsWith('refuses')) agent.answers.set('tags', () => ({ error: 'timeout waiting' }))
    else agent.silent.add(fault.split(' ').at(-1) ?? '')
    const seen = observe(client.keepTags({ a: '1' }))
    await clock.pass(5_000)
    expect(seen).toMatchObject({ values: fault.endsWith('stream') ? [undefined] : [], ended: false })
    agent.silent.clear()
    if (set) agent.answers.set('tags', set)
    await clock.pass(10_000)
    expect(seen).toMatchObject({ values: [undefined], ended: false })
    expect(own.tags).toEqual({ a: '1' })
    expect(warnings.messages).toHaveLength(fault.startsWith('refuses') ? 1 : 0)
  })

  it('sets half a surrogate pair once, although the agent returns another character', async () => {
    const { client, agent, clock, node: own } = taggedNode()
    observe(client.keepTags({ title: 'cut \ud83e' }))
    await clock.pass(10_000)
    expect(own.tags).toEqual({ title: 'cut \ufffd' })
    expect(agent.asked('tags')).toHaveLength(1)
  })

  it('follows the Observable, removes the tags that it no longer has, and continues after it completes', async () => {
    const { tags$, seen, node: own, clock, agent } = await keeping()
    for (const tags of [{ a: '1', b: '1' }, { a: '1', b: '1' }, { b: '2', c: '1' }, {}, { d: '1' }]) {
      tags$.next(tags)
      await clock.pass(5_000)
      expect(own.tags).toEqual(tags)
    }
    expect(agent.asked('tags')).toHaveLength(4)
    expect(seen.values).toHaveLength(5)
    tags$.complete()
    own.tags = { a: 'of another program' }
    await clock.pass(10_000)
    expect(own.tags).toEqual({ a: 'of another program', d: '1' })
    expect(seen).toMatchObject({ values: times(6), ended: false })
  })

  it('finishes a change that has begun, and then sets only the newest of the tags that have come meanwhile', async () => {
    const { tags$, seen, agent, node: own, clock } = await keeping()
    agent.silent.add('tags')
    tags$.next({ a: '1', b: '1' })
    await settle()
    for (const a of ['2', '3', '4']) {
      tags$.next({ a })
      await clock.pass(100)
    }
    const [first, second] = agent.asked('tags')
    expect(second).toBeUndefined()
    agent.silent.clear()
    own.tags = { a: '1', b: '1', other: 'x' }
    first?.connection.reply(first.seq)
    await clock.pass(0)
    await settle()
    expect(own.tags).toEqual({ a: '4', other: 'x' })
    expect(agent.asked('tags')).toHaveLength(2)
    expect(seen.values).toHaveLength(2)
  })

  it('gives a tag the value of the newest keepTags of the client, for as long as that runs', async () => {
    const { client, agent, clock, node: own } = taggedNode()
    const done$ = new Subject<void>()
    observe(client.keepTags({ role: 'web', state: 'up' }))
    await settle()
    const newer = observe(client.keepTags({ state: 'maintenance' }, { until: done$ }))
    await clock.pass(30_000)
    expect(own.tags).toEqual({ role: 'web', state: 'maintenance' })
    expect(agent.asked('tags')).toHaveLength(2)
    done$.next()
    await newer.ends()
    expect(own.tags).toEqual({ role: 'web', state: 'up' })
  })

  it('warns once if the agent keeps refusing, with its reason, and goes on', async () => {
    using warnings = recordWarnings()
    const { client, agent, clock, node: own } = taggedNode()
    const set = agent.answers.get('tags')
    agent.answers.set('tags', () => ({ error: 'open /etc/serf/tags.json: permission denied' }))
    observe(client.keepTags({ role: 'web' }))
    await clock.pass(1_000)
    expect(warnings.messages).toEqual([])
    await clock.pass(30_000)
    expect(warnings.messages).toEqual([expect.stringMatching(/^keepTags: .*tags.json: permission denied/)])
    if (set) agent.answers.set('tags', set)
    await clock.pass(3_000)
    expect(own.tags).toEqual({ role: 'web' })
  })

  it('does not put back what tags() of the same client has changed, unless the agent has refused that', async () => {
    const { tags$, node: own, agent, clock, client } = await keeping()
    tags$.next({ role: 'web', state: 'up', zone: 'a' })
    await settle()
    observe(client.tags({ state: 'draining' }, ['role', 'state']))
    await clock.pass(10_000)
    expect(own.tags).toEqual({ state: 'draining', zone: 'a' })
    const set = agent.answers.get('tags')
    agent.answers.set('tags', () => ({ error: 'refused' }))
    observe(client.tags({ zone: 'b' }))
    await settle()
    if (set) agent.answers.set('tags', set)
    own.tags = {}
    await clock.pass(10_000)
    expect(own.tags).toEqual({ state: 'draining', zone: 'a' })
    tags$.next({ role: 'web', state: 'up' })
    await settle()
    expect(own.tags).toEqual({ role: 'web', state: 'up' })
  })

  it('errors when the Observable errors or emits anything but tags, and when retries are used up', async () => {
    const failing = new Error('no more')
    const { client } = taggedNode()
    const failed = [throwError(() => failing), of({ weight: 5 } as unknown as Tags)].map((tags$) =>
      observe(client.keepTags(tags$)),
    )
    await settle()
    expect(failed.map(({ error }) => error)).toEqual([
      failing,
      new TypeError('"weight" in the tags of keepTags must be a string'),
    ])
    const spent = taggedNode({ reconnect: { maxRetries: 2 } })
    const givenUp = observe(spent.client.keepTags({ a: '1' }))
    await settle()
    spent.agent.refusing = true
    spent.agent.drop()
    await spent.clock.pass(10_000)
    expect(givenUp.error).toMatchObject({ code: 'ECONNREFUSED' })
    expect(spent.clock.due({ held: true })).toEqual([])
  })

  it.each<[string, (client: Client) => unknown]>([
    ['close()', (client) => client.close()],
    ['leave()', (client) => observe(client.leave())],
  ])('completes at %s, and leaves no timer or subscription', async (_what, end) => {
    const { tags$, seen, agent, client, clock } = await keeping()
    agent.silent.add('tags')
    tags$.next({ a: '2' })
    await settle()
    end(client)
    await settle()
    expect(seen).toMatchObject({ completed: true, error: undefined })
    expect(tags$.observed).toBe(false)
    expect(clock.due()).toEqual([])
    const late = observe(client.keepTags({ a: '1' }))
    await clock.pass(1)
    expect(late.error).toMatchObject({ code: 'CLOSED' })
  })

  it.each(['is away', 'does not answer'])('completes 5 s after `until` when the agent %s', async (fault) => {
    const { tags$, until$, seen, agent, clock } = await keeping()
    tags$.next({ a: '1' })
    await settle()
    if (fault === 'is away') {
      agent.refusing = true
      agent.drop()
    } else agent.silent.add('stats')
    until$.next()
    await clock.pass(4_999)
    expect(seen.ended).toBe(false)
    await clock.pass(1)
    expect(seen).toMatchObject({ values: [undefined], completed: true, error: undefined })
  })

  it('leaves the tags as they are when it is unsubscribed, and no longer keeps the process alive', async () => {
    const { tags$, seen, node: own, clock } = await keeping()
    tags$.next({ a: '1' })
    await settle()
    expect(clock.due({ held: true })).toHaveLength(1)
    seen.unsubscribe()
    expect(tags$.observed).toBe(false)
    own.tags = { a: '2' }
    await clock.pass(60_000)
    expect(own.tags).toEqual({ a: '2' })
    expect(clock.due({ held: true })).toEqual([])
  })

  it('refuses anything but tags, and options that do not exist, at the call', () => {
    const { client } = taggedNode()
    for (const tags of [undefined, null, 'role', ['role'], { weight: 5 }, new Map(), Promise.resolve({})])
      expect(() => client.keepTags(tags as never)).toThrow(TypeError)
    expect(() => client.keepTags({}, { unitl: NEVER } as never)).toThrow(TypeError)
    expect(() => client.keepTags({}, { until: Promise.resolve() } as never)).toThrow('must be an Observable')
  })
})
