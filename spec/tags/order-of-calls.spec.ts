import * as fc from 'fast-check'
import { BehaviorSubject, concat, type Observable, Subject, switchMap } from 'rxjs'
import { type Client, createClient, type KeepTagsOptions } from 'serfx'
import { agentKinds, stopAll } from '../support/agents/agents'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { type Tags, taggedNode } from '../support/peers/tagged-node'
import { turn } from '../support/time/turn'
import { until } from '../support/time/until'

describe.each(agentKinds)('after an unfinished tags(), on $kind,', ({ start }) => {
  describe.each<[string, Tags, string[]]>([
    ['removes', {}, ['role']],
    ['sets', { role: 'db' }, []],
  ])('which %s the tag,', (_, set, remove) => {
    it.each(['a later value of keepTags', 'a later keepTags'])('%s wins', async (later) => {
      const agent = await start({ tags: { role: 'old' } })
      try {
        using client = createClient({ port: agent.port })
        const tags$ = new BehaviorSubject({ role: 'old' })
        if (later !== 'a later keepTags') await observe(client.keepTags(tags$)).reaches(1)
        const earlier = valueOf(client.tags(set, remove))
        tags$.next({ role: 'web' })
        if (later === 'a later keepTags') observe(client.keepTags(tags$))
        await earlier
        await until('the role is web', async () => (await valueOf(client.self())).tags['role'] === 'web')
      } finally {
        await stopAll(agent)
      }
    })
  })
})

/** An agent in memory that changes its tags at once, and like a real one replies only after its broadcast. */
function slowNode() {
  const setUp = taggedNode()
  const { agent, clock } = setUp
  const { answer } = agent
  agent.answer = (request) => {
    const reply = answer(request) as Uint8Array
    if (request.command !== 'tags') return reply
    clock.after(500, () => request.connection.send(reply))
    return undefined
  }
  /** Quicker than `clock.pass`, because it waits for no real timer. */
  const pass = async (ms: number) => {
    for (let left = ms; ;) {
      for (let turns = 0; turns < 8; turns++) await turn()
      if (left === 0) return
      const step = Math.min(left, ...clock.due())
      left -= step
      await clock.step(step)
    }
  }
  return { ...setUp, pass }
}

it('the first tags of keepTags count from its subscription, even if they come after a tags() call', async () => {
  const { client, node, pass } = slowNode()
  const tags$ = new Subject<Tags>()
  observe(client.keepTags(tags$))
  observe(client.tags({ role: 'db' }))
  tags$.next({ role: 'web', port: '80' })
  await pass(10_000)
  expect(node.tags).toEqual({ role: 'db', port: '80' })
})

it('a tag stays if a value of keepTags drops it during a tags() call for it', async () => {
  const { client, node, pass } = slowNode()
  const tags$ = new BehaviorSubject<Tags>({ role: 'web', state: 'up' })
  observe(client.keepTags(tags$))
  await pass(1_000)
  observe(client.tags({ state: 'stopped' }))
  tags$.next({})
  await pass(10_000)
  expect(node.tags).toEqual({ state: 'stopped' })
})

type Keep = (client: Client, tags$: Observable<Tags>, options?: KeepTagsOptions) => Observable<void>

const WAYS_TO_KEEP: [string, Keep][] = [
  ['one keepTags', (client, tags$, options) => client.keepTags(tags$, options)],
  [
    'keepTags behind switchMap',
    (client, tags$, options) => tags$.pipe(switchMap((tags) => client.keepTags(tags, options))),
  ],
]

describe.each(WAYS_TO_KEEP)('with %s, a drain right after the reply to tags()', (way, keep) => {
  /** Calls `tags` between these calls of `next`, and returns the node's tags after the drain. */
  async function drainedAfter(
    change: [Tags, string[]],
    values: { before?: Tags; during: Tags; after?: Tags },
    withUntil = false,
  ) {
    const { client, node, pass } = slowNode()
    const tags$ = new BehaviorSubject<Tags>({ role: 'web', load: '1' })
    observe(keep(client, tags$, { until: withUntil ? client.draining$ : undefined }))
    await pass(1_000)
    if (values.before) tags$.next(values.before)
    const drained = observe(
      client.tags(...change).pipe(
        switchMap(() => {
          if (values.after) tags$.next(values.after)
          return client.drain()
        }),
      ),
    )
    tags$.next(values.during)
    await pass(10_000)
    expect(drained.completed).toBe(true)
    return node.tags
  }
  const removal: [Tags, string[]] = [{}, ['role']]
  const stopped: [Tags, string[]] = [{ role: 'stopped' }, []]
  const newLoad = { role: 'web', load: '2' }

  it('does not undo a removal for a value that has only repeated the tag', async () => {
    expect(await drainedAfter(removal, { during: newLoad })).toEqual({ load: '2' })
  })

  const role = way === 'one keepTags' ? 'stopped' : 'web'
  it(`leaves the role ${role} if tags() has set it, and a value has repeated the old one`, async () => {
    expect(await drainedAfter(stopped, { during: newLoad })).toEqual({ role, load: '2' })
  })

  it('still removes such a tag with until', async () => {
    expect(await drainedAfter(stopped, { during: newLoad }, true)).toEqual({})
  })

  it('sets a value that came after the reply', async () => {
    expect(await drainedAfter(removal, { during: newLoad, after: newLoad })).toEqual(newLoad)
  })

  it('sets a value that has changed the tag, also if a check was under way at the call', async () => {
    const during = { role: 'api', load: '1' }
    expect(await drainedAfter(stopped, { during })).toEqual(during)
    expect(await drainedAfter(stopped, { before: newLoad, during })).toEqual(during)
  })
})

describe.each(WAYS_TO_KEEP)('with %s,', (_way, keep) => {
  it('a drain before the reply to tags() does not undo it for a value that has only repeated the tag', async () => {
    const { client, node, pass } = slowNode()
    const tags$ = new BehaviorSubject<Tags>({ role: 'web', load: '1' })
    observe(keep(client, tags$))
    await pass(1_000)
    observe(client.tags({}, ['role']))
    tags$.next({ role: 'web', load: '2' })
    tags$.next({ role: 'web', load: '3' })
    observe(client.drain())
    await pass(10_000)
    expect(node.tags).toEqual({ load: '3' })
  })
})

describe('a keepTags that begins during a removal has the last word at a drain, although an earlier one', () => {
  const idle = { state: 'idle' }

  it.each(['before', 'after'])('with the same tag was unsubscribed %s the call', async (when) => {
    const { client, node, pass } = slowNode()
    const earlier = client.keepTags(idle).subscribe()
    await pass(1_000)
    if (when === 'before') earlier.unsubscribe()
    observe(client.tags({}, ['state']))
    earlier.unsubscribe()
    if (when === 'after') await pass(30)
    observe(client.keepTags(idle))
    observe(client.drain())
    await pass(10_000)
    expect(node.tags).toEqual(idle)
  })

  it('has just removed the same tag with until', async () => {
    const { client, node, pass } = slowNode()
    const stop$ = new Subject<void>()
    observe(concat(client.keepTags(idle, { until: stop$ }), client.keepTags(idle)))
    await pass(1_000)
    stop$.next()
    for (let steps = 0; steps < 100 && 'state' in node.tags; steps++) await pass(100)
    expect(node.tags).toEqual({})
    observe(client.tags({}, ['state']).pipe(switchMap(() => client.drain())))
    await pass(10_000)
    expect(node.tags).toEqual(idle)
  })
})

describe('any calls of tags() and keepTags, and its later values,', () => {
  const tag = fc.constantFrom('a', 'b')
  const call = fc.record({
    method: fc.constantFrom('tags', 'keepTags', 'next'),
    set: fc.uniqueArray(tag),
    /** For `tags`. */
    remove: fc.uniqueArray(tag),
    /** For `next`: which `keepTags` gets the value. */
    target: fc.nat(1),
    /** How many ms pass before the next call. With `undefined`, that comes in the same turn. */
    pause: fc.constantFrom(undefined, 0, 300, 700),
  })
  type Call = typeof call extends fc.Arbitrary<infer T> ? T : never

  /** Makes the calls, and expects each tag to be as the last call for it has left it. */
  async function expectLastCallWins(calls: Call[], { awaited }: { awaited: boolean }): Promise<void> {
    const { client, node, pass } = slowNode()
    const subjects: BehaviorSubject<Tags>[] = []
    const expected = new Map<string, string | undefined>()
    for (const [index, { method, set, remove, target, pause }] of calls.entries()) {
      const tags = Object.fromEntries(set.map((tag) => [tag, `call ${index}`]))
      const subject = subjects[target % subjects.length]
      if (method === 'tags') {
        for (const tag of remove) expected.set(tag, undefined)
        observe(client.tags(tags, remove))
      } else if (method === 'next' && subject) {
        // A tag that this value drops may stay, or return to an older `keepTags` (docs/tags.md).
        for (const tag of Object.keys(subject.value)) expected.delete(tag)
        subject.next(tags)
      } else {
        const tags$ = new BehaviorSubject(tags)
        subjects.push(tags$)
        observe(client.keepTags(tags$))
      }
      for (const tag of set) expected.set(tag, tags[tag])
      if (awaited) await pass(2_000)
      else if (pause !== undefined) await pass(pause)
    }
    await pass(12_000)
    client.close()
    expect(Array.from(expected.keys(), (tag) => [tag, node.tags[tag]])).toEqual([...expected])
  }

  it('set the same tags whether or not the earlier ones were awaited', () =>
    fc.assert(
      fc.property(fc.array(call, { maxLength: 6 }), async (calls) => {
        for (const awaited of [true, false]) await expectLastCallWins(calls, { awaited })
      }),
      { seed: 1, numRuns: 200 },
    ))
})
