import { expectTypeOf } from 'expect-type'
import { type ClientOptions, createClient, type Gathered, type QueryResponse, respond } from 'serfx'
import { TestAgent } from 'serfx/testing'
import * as v from 'valibot'
import { z } from 'zod'
import { agentKinds, stopAll } from '../support/agents/agents'
import { opened } from '../support/agents/opened'
import { failureOf } from '../support/observe/failure'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { virtualClient } from '../support/peers/virtual-client'
import { until } from '../support/time/until'
import { done, response } from '../support/wire/wire-records'

const cloudName = (number: number) =>
  `ip-10-0-0-${String(number).padStart(4, '0')}.eu-central-1.compute.internal`

describe.each(agentKinds)('gather, on $kind', ({ start, startCluster }) => {
  it('collects values, errors and missing nodes, and asks only the missing ones again', async () => {
    const agents = await startCluster({ name: 'good' }, { name: 'bad' }, { name: 'shy' }, { name: 'silent' })
    const clients = agents.map(({ port }) => createClient({ port }))
    try {
      const asked = { good: 0, bad: 0, shy: 0, silent: 0 }
      const answers = {
        good: () => '{"load":1}',
        bad: () => 'oops',
        shy: () => (asked.shy > 1 ? '{"load":2}' : undefined),
        silent: () => undefined,
      }
      for (const [index, name] of (['good', 'bad', 'shy', 'silent'] as const).entries()) {
        const client = clients[index] ?? createClient()
        const answer = () => (asked[name]++, answers[name]())
        observe(client.stream('query:load').pipe(respond(answer, { onError: () => undefined })))
        await valueOf(client.stats())
      }
      using connection = await opened(agents[0])
      for (const parse of [z.object({ load: z.number() }), v.object({ load: v.number() })]) {
        Object.assign(asked, { good: 0, bad: 0, shy: 0, silent: 0 })
        using frames = observe(connection.frames$)
        const options = { parse, retries: 5, timeout: 700, filterNodes: [...Object.keys(asked), 'unknown'] }
        const { values, errors, missing, notAlive } = await valueOf(
          connection.gather('load', undefined, options),
        )
        expect([...values]).toEqual([
          ['good', { load: 1 }],
          ['shy', { load: 2 }],
        ])
        expect([...errors]).toMatchObject([
          ['bad', { code: 'INVALID_PAYLOAD', message: expect.stringContaining('the response of "bad"') }],
        ])
        expect(errors.get('bad')?.response).toMatchObject({ from: 'bad', text: expect.any(String) })
        expect(Object.keys(errors.get('bad') ?? {})).not.toContain('response')
        expect({ missing, notAlive }).toEqual({ missing: ['silent'], notAlive: ['unknown'] })
        // A node whose answer is late is rightly asked again, so count only the answers that were in time.
        const senders = frames.values.map(({ body }) => (body as { From?: string } | undefined)?.From)
        expect(senders.filter(Boolean).sort()).toEqual(['bad', 'good', 'shy'])
        expect(asked.silent).toBeGreaterThan(1)
      }
    } finally {
      for (const client of clients) client.close()
      await stopAll(...agents)
    }
  })

  it('emits as soon as everybody has answered, and fails for a query that is too large', async () => {
    const agent = await start({ name: cloudName(1) })
    try {
      using client = createClient({ port: agent.port })
      observe(client.stream('query').pipe(respond(({ text }) => text)))
      const result = await valueOf(client.gather('echo', 'hello', { timeout: 600_000, retries: 3 }))
      expectTypeOf(result).toEqualTypeOf<Gathered<QueryResponse>>()
      expect(result.values.get(agent.name)).toMatchObject({ from: agent.name, text: 'hello' })
      for (const options of [{}, { filterNodes: [agent.name] }])
        expect(await failureOf(client.gather('echo', 'x'.repeat(1_000), options))).toMatchObject({
          reason: 'TOO_LARGE',
        })
    } finally {
      await stopAll(agent)
    }
  })
})

describe('gather', () => {
  /** A client in virtual time whose agent lists these members as alive. The spec sends the records of each query. */
  function virtualCluster(members: string[], options: ClientOptions = {}) {
    const setUp = virtualClient(options)
    const Members = members.map((Name) => ({ Name, Status: 'alive' }))
    setUp.agent.answers.set('members', () => ({ body: { Members } }))
    return setUp
  }

  const names = Array.from({ length: 1_000 }, (_, index) => cloudName(index))

  async function fleet(size: number, own = 'asker') {
    const members = names.slice(0, size).map((name) => ({ name, tags: { role: 'web' } }))
    const agent = await TestAgent.start({ name: own, members })
    const client = createClient({ port: agent.port, authKey: '' })
    const requests = observe(agent.requests$)
    const queries = () => requests.values.filter(({ command }) => command === 'query')
    return { agent, client, queries, [Symbol.asyncDispose]: () => (client.close(), agent.stop()) }
  }
  const web = { filterTags: { role: 'web' } }

  it.each([
    ['a short name', 'asker'],
    ['a name that leaves less room', 'a'.repeat(200)],
  ])('asks 1,000 missing nodes again, each once, from an agent with %s', async (_, own) => {
    await using setUp = await fleet(1_000, own)
    const counts = new Map<string, number>()
    setUp.agent.onQuery('load', ({ node }) => {
      counts.set(node, (counts.get(node) ?? 0) + 1)
      return counts.get(node) === 1 ? undefined : '1'
    })
    const { values, missing } = await valueOf(
      setUp.client.gather('load', '', { ...web, retries: 3, timeout: 2_000 }),
    )
    expect([[...values.keys()], missing]).toEqual([names, []])
    expect(new Set(counts.values())).toEqual(new Set([2]))
  })

  it('splits filterNodes, runs only a few queries at once, and sends no more when it is unsubscribed', async () => {
    await using setUp = await fleet(1_000)
    const { client, queries } = setUp
    const gathering = observe(client.gather('load', '', { filterNodes: names, timeout: 60_000 }))
    await until('the first queries', () => queries().length > 0)
    await valueOf(client.stats())
    expect(queries()).toHaveLength(4)
    gathering.unsubscribe()
    await valueOf(client.stats())
    expect(queries()).toHaveLength(4)
  })

  it('puts 12 names of 63 bytes into one query', async () => {
    const filterNodes = Array.from({ length: 13 }, (_, index) => String(index).padStart(63, 'n'))
    const { agent, client, clock } = virtualCluster(filterNodes)
    using gathering = observe(client.gather('load', '', { filterNodes }))
    await clock.pass(0)
    const sizes = agent
      .asked('query')
      .map(({ body }) => (body as { FilterNodes: string[] }).FilterNodes.length)
    expect([sizes, gathering.error]).toEqual([[12, 1], undefined])
  })

  it('asks once by default, and sends nothing if nobody can be asked', async () => {
    await using setUp = await fleet(2)
    const { agent, client, queries } = setUp
    agent.fail(cloudName(0))
    const empty = { values: new Map(), errors: new Map(), missing: [] }
    expect(await valueOf(client.gather('load', '', { filterNodes: [] }))).toEqual({ ...empty, notAlive: [] })
    expect(queries()).toEqual([])
    const result = await valueOf(client.gather('load', '', { ...web, timeout: 20, relayFactor: 2 }))
    expect(result).toEqual({ ...empty, missing: [cloudName(1)], notAlive: [cloudName(0)] })
    expect(queries()).toMatchObject([{ body: { FilterTags: { role: '^web$' }, RelayFactor: 2 } }])
  })

  it("goes on for longer than the client's timeout", async () => {
    const { agent, client, clock } = virtualCluster(['web-1'], { timeout: 1_000 })
    const gathered = valueOf(client.gather('load', '', { retries: 20, timeout: 100, parse: () => 1 }))
    for (let round = 1; round <= 13; round++) {
      await clock.pass(100)
      agent.reply(await agent.seqOf('query'), round < 13 ? done : response('web-1'))
    }
    const { values } = await gathered
    expectTypeOf(values).toEqualTypeOf<ReadonlyMap<string, number>>()
    expect([...values]).toEqual([['web-1', 1]])
  })

  it('keeps its answers if the name of a missing node does not fit into the query', async () => {
    await using setUp = await fleet(2)
    setUp.agent.onQuery('load', ({ node }) => (node === cloudName(1) ? undefined : '1'))
    const { values, missing } = await valueOf(
      setUp.client.gather('load', 'x'.repeat(870), { retries: 1, timeout: 500 }),
    )
    expect([values.size, missing, setUp.queries().length]).toEqual([2, [cloudName(1)], 2])
  })

  it.each([
    ['before', 'a'],
    ['after', 'z'],
  ])('keeps the answer to a retry if a name %s it does not fit', async (_, letter) => {
    const long = letter.repeat(60)
    const { agent, client, clock } = virtualCluster(['asker', 'db-1', long])
    const queriesFor = (node: string) =>
      agent.asked('query').filter(({ body }) => JSON.stringify(body).includes(node))
    agent.answers.set('query', ({ body }) =>
      JSON.stringify(body).includes(long) ? { error: 'query exceeds limit of 1024 bytes' } : {},
    )
    const gathered = valueOf(client.gather('apply', 'x'.repeat(870), { retries: 2 }))
    const first = await agent.seqOf('query')
    for (const record of [response('asker'), done]) agent.reply(first, record)
    await clock.pass(0)
    expect(queriesFor(long)).toHaveLength(1)
    for (const { seq } of queriesFor('db-1')) agent.reply(seq, response('db-1'))

    const { values, missing } = await gathered
    expect([[...values.keys()], missing]).toEqual([['asker', 'db-1'], [long]])
    expect([queriesFor('db-1').length, queriesFor(long).length]).toEqual([1, 1])
  })

  it('does not try each of 20,000 names if none fits', async () => {
    const members = Array.from({ length: 20_000 }, (_, index) => ({ name: cloudName(index) }))
    await using agent = await TestAgent.start({ name: cloudName(0), members })
    using client = createClient({ port: agent.port, authKey: '' })
    const requests = observe(agent.requests$)
    const { missing } = await valueOf(client.gather('load', 'x'.repeat(850), { retries: 2, timeout: 20 }))
    expect(missing).toHaveLength(20_000)
    expect(requests.values.filter(({ command }) => command === 'query')).toHaveLength(1 + 4) // Four run at once.
  })

  it('fails if a name in filterNodes does not fit', async () => {
    await using setUp = await fleet(1)
    const gathering$ = setUp.client.gather('load', 'x'.repeat(870), {
      filterNodes: [cloudName(0)],
      retries: 1,
    })
    expect(await failureOf(gathering$)).toMatchObject({ reason: 'TOO_LARGE' })
  })

  it('lists an answer in errors if the parser throws an issue whose path is null', async () => {
    await using setUp = await fleet(0)
    setUp.agent.onQuery('version', () => 'bad')
    const parse = () => {
      throw Object.assign(new Error('invalid'), { issues: [{ path: null, message: 'no version' }] })
    }
    const { errors } = await valueOf(setUp.client.gather('version', '', { parse }))
    expect([...errors]).toMatchObject([['asker', { code: 'INVALID_PAYLOAD' }]])
  })

  it('has no notSent if only a retry was not sent', async () => {
    const { agent, client, clock } = virtualCluster(['a'], { timeout: 1_000 })
    const gathering = observe(client.gather('load', '', { retries: 1 }))
    await clock.pass(0)
    const [query] = agent.asked('query')
    agent.refusing = true
    query?.connection.reply(query.seq, { Type: 'done' })
    agent.drop()
    await clock.pass(2_000)
    expect(gathering.error).toMatchObject({ code: 'TIMEOUT', message: expect.stringMatching(/^gather: /) })
    expect(gathering.error).not.toHaveProperty('notSent')
  })

  it('refuses wrong options at the call', () => {
    const { client } = virtualClient()
    for (const retries of [-1, 101]) expect(() => client.gather('load', '', { retries })).toThrow(RangeError)
    expect(() => client.gather('load', '', { retries: 100 })).not.toThrow()
    for (const options of [{ until: 'everyone' }, { parse: 'json' }, { filterNodes: 'web-1' }])
      expect(() => client.gather('load', '', options as never)).toThrow(TypeError)
  })
})
