import { inspect } from 'node:util'
import { catchError, EMPTY, mergeMap, type Observable, take, tap } from 'rxjs'
import { Connection, type QueryEvent, type QueryOptions, type SerfError } from 'serfx'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { oddNames } from '../support/agents/odd-names'
import { listening, observe } from '../support/observe/recording'
import { freePort } from '../support/agents/free-port'
import { refusalOf } from '../support/observe/failure'
import { opened } from '../support/agents/opened'
import { until } from '../support/time/until'
import { allAnswersOf } from '../support/observe/all-answers'
import { valueOf, valuesOf } from '../support/observe/values'
import { ready } from '../support/peers/ready'
import { ack, done, response } from '../support/wire/wire-records'

/** Only a query whose answer got lost sits out the timeout. */
const everyone = { timeout: 4_000, until: 'everyone' } as const

/** What answers the queries of this file on each agent. */
class Resident {
  readonly asked: QueryEvent[] = []
  readonly refusals: unknown[] = []

  constructor(readonly connection: Connection) {}

  static async on(agent: Agent): Promise<Resident> {
    const resident = new Resident(await opened(agent))
    await listening(
      resident.connection,
      resident.connection.stream('query').pipe(
        tap((query) => resident.asked.push(query)),
        // The asker may have disconnected by now.
        mergeMap((query) =>
          resident
            .#answer(query, agent.name)
            .pipe(catchError((error: unknown) => (resident.refusals.push(error), EMPTY))),
        ),
      ),
    )
    return resident
  }

  #answer(query: QueryEvent, name: string): Observable<void> {
    if (query.name === 'who') return query.respond(name)
    if (query.name === 'reverse') return query.respond(query.payload.reverse())
    if (query.name === 'long') return query.respond('x'.repeat(950))
    return EMPTY
  }
}

describe.each(agentKinds)('query, on $kind', ({ startCluster }) => {
  let cluster: readonly [Agent, Agent, Agent]
  let connection: Connection
  let residents: Resident[]

  beforeAll(async () => {
    cluster = await startCluster(
      { name: 'web-1', tags: { role: 'web', zone: 'a' }, authKey: 'key' },
      { name: 'web-2', tags: { role: 'web', zone: 'b' } },
      { name: 'db-3', tags: { role: 'db' } },
    )
    connection = await opened(cluster[0])
    residents = await Promise.all(cluster.map((agent) => Resident.on(agent)))
  })
  afterAll(async () => {
    for (const resident of residents) resident.connection.close()
    connection.close()
    await stopAll(...cluster)
  })

  const sorted = <T extends { from: string }>(answers: T[]) =>
    answers.sort((a, b) => (a.from < b.from ? -1 : a.from > b.from ? 1 : 0))
  const namesOf = (answers: { from: string }[]) => sorted(answers).map(({ from }) => from)
  const everybody = ['db-3', 'web-1', 'web-2']

  it('emits the response of every member, and acks if they are requested', async () => {
    const query$ = connection.query('who', undefined, { ...everyone, requestAck: true })
    const answers = sorted(await allAnswersOf(6, query$))
    expect(answers.filter(({ type }) => type === 'ack')).toEqual(
      everybody.map((from) => ({ type: 'ack', from })),
    )
    expect(answers.filter(({ type }) => type === 'response')).toEqual(
      everybody.map((from) => ({ type: 'response', from, payload: Buffer.from(from), text: from })),
    )
  })

  it.each<[string, string | Uint8Array]>([
    ['any bytes', Uint8Array.from({ length: 256 }, (_, index) => index)],
    ['any text', 'nü☃'],
    ['nothing', ''],
  ])('carries %s to every node and back', async (_what, payload) => {
    const answers = await allAnswersOf(3, connection.query('reverse', payload, everyone))
    expect(namesOf(answers)).toEqual(everybody)
    for (const answer of answers) expect(answer.payload.reverse()).toEqual(Buffer.from(payload as string))
  })

  it.each([1, 255])('takes answers that %d other nodes relay', async (relayFactor) => {
    const query$ = connection.query('who', undefined, { ...everyone, relayFactor })
    expect(namesOf(await allAnswersOf(3, query$))).toEqual(everybody)
  })

  it('gets an answer that is too large to be relayed, although the agent refuses it', async () => {
    const query$ = connection.query('long', '', { ...everyone, relayFactor: 1, filterNodes: ['db-3'] })
    expect((await allAnswersOf(1, query$))[0]?.text).toBe('x'.repeat(950))
    // The agent may also have refused late answers to earlier queries.
    const isInTime = (refusal: unknown) => (refusal as SerfError).code !== 'INVALID_QUERY_ID'
    const refusal = await until('the refusal', () => residents[2]?.refusals.findLast(isInTime))
    expect(refusal).toMatchObject({ code: 'AGENT_ERROR', reason: 'ALREADY_ANSWERED' })
  })

  it('disturbs no other command after it has been unsubscribed', async () => {
    const [first] = await allAnswersOf(1, connection.query('who', '', { timeout: 4_000 }).pipe(take(1)))
    expect(everybody).toContain(first?.from)
    expect(await allAnswersOf(3, connection.query('who', undefined, everyone))).toHaveLength(3)
    expect(await valueOf(connection.members())).toHaveLength(3)
  })

  describe('ends', () => {
    it('at its deadline in milliseconds, or at that of the agent', async () => {
      // As nanoseconds nobody could answer in time, and as seconds this would not end.
      const answers = await allAnswersOf(3, connection.query('who', undefined, { timeout: 4_000 }))
      expect(namesOf(answers)).toEqual(everybody)
      expect((await allAnswersOf(1, connection.query('who'))).length).toBeGreaterThan(0)
    })

    it.each([{ timeout: 1 }, { timeout: 100.5 }, { timeout: 300, until: 'everyone' }] as const)(
      'when nobody answers, with %j',
      async (options) => {
        expect(await valuesOf(connection.query('silence', undefined, options))).toEqual([])
        expect(await valueOf(connection.members())).toHaveLength(3)
      },
    )

    it('after 24 days, if that is its timeout: a timer can hold no more', async () => {
      // One that waits for nothing else, so that the timer it sets is that of the query.
      using patient = await opened(cluster[0], { timeout: 0 })
      const timers = jest.spyOn(globalThis, 'setTimeout')
      using query = observe(patient.query('who', undefined, { timeout: 2 ** 31 - 1 }))
      await until('an answer', () => query.values.length > 0)
      const delays = timers.mock.calls.map(([, delay]) => delay ?? 0)
      timers.mockRestore()
      expect(Math.max(...delays)).toBe(2 ** 31 - 1)
      expect(query.completed).toBe(false)
    })
  })

  describe('filters', () => {
    it.each<{ filter: QueryOptions; expected: string[] }>([
      { filter: { filterNodes: ['db-3', 'web-1', 'nobody'] }, expected: ['db-3', 'web-1'] },
      { filter: { filterTags: { role: 'e' } }, expected: [] },
      { filter: { filterTags: { role: /e/ } }, expected: ['web-1', 'web-2'] },
      { filter: { filterTags: { role: /^(db|b)$/ } }, expected: ['db-3'] },
      { filter: { filterTags: { zone: /^$/ } }, expected: ['db-3'] },
      { filter: { filterTags: { role: 'web', zone: ['b', 'c'] } }, expected: ['web-2'] },
      { filter: { filterNodes: ['web-1', 'db-3'], filterTags: { role: /w/ } }, expected: ['web-1'] },
      { filter: { filterNodes: [], filterTags: { role: /w/ } }, expected: [] },
      { filter: { filterTags: {} }, expected: everybody },
    ])('$filter.filterNodes and $filter.filterTags ask $expected', async ({ filter, expected }) => {
      // A query may reach a node late, when the next one is under way.
      const mark = inspect(filter)
      const query$ = connection.query('who', mark, { ...everyone, ...filter })
      expect(namesOf(await allAnswersOf(expected.length, query$))).toEqual(expected)
      const asked = cluster.filter((_, index) => residents[index]?.asked.some(({ text }) => text === mark))
      expect(asked.map(({ name }) => name).sort()).toEqual(expected)
    })

    it('that select nobody by name send nothing', async () => {
      using elsewhere = new Connection({ host: '127.0.0.1', port: await freePort(), authKey: '' })
      for (const until of ['deadline', 'everyone'] as const)
        expect(await valuesOf(elsewhere.query('who', undefined, { filterNodes: [], until }))).toEqual([])
      expect(elsewhere.closed).toBe(false)
      expect(() => elsewhere.query('', 'p', { filterNodes: [] })).toThrow(TypeError)
    })

    it('that name an unknown node end the query at its deadline, or at once with everyone', async () => {
      const stranger = { filterNodes: ['nobody'] }
      expect(await valuesOf(connection.query('who', '', { ...stranger, timeout: 200 }))).toEqual([])
      const query$ = connection.query('who', '', { ...stranger, timeout: 2 ** 31 - 1, until: 'everyone' })
      expect(await valuesOf(query$)).toEqual([])
    })

    it.each(['deadline', 'everyone'] as const)(
      'with a RegExp that Serf refuses fail, and end the connection: %s',
      async (until) => {
        const filterTags = { role: /^(?!db)/ }
        using other = await opened(cluster[0])
        const refusal = await refusalOf(cluster[0], other.query('who', '', { until, filterTags }))
        expect(refusal).toMatchObject({ code: 'INVALID_FILTER' })
        expect(other.closed).toBe(true)
      },
    )
  })

  it.each(oddNames)('can have the name %j', async (name) => {
    await valuesOf(connection.query(name, 'here', { timeout: 50, filterNodes: ['web-1'] }))
    const asked = await until('the query', () => residents[0]?.asked.find((query) => query.name === name))
    expect(asked.text).toBe('here')
  })

  it('can have the name _serf_ping, which every node acks, but no other name that Serf reserves', async () => {
    const query$ = connection.query('_serf_ping', undefined, { timeout: 4_000, requestAck: true })
    expect(namesOf(await allAnswersOf(3, query$.pipe(take(3))))).toEqual(everybody)
    const refusal = await refusalOf(cluster[0], connection.query('_serf_other'))
    expect(refusal).toMatchObject({ code: 'AGENT_ERROR', command: 'query', body: undefined })
    expect(refusal.message).toContain("Queries cannot contain the '_serf_' prefix")
    expect(await valueOf(connection.members())).toHaveLength(3)
  })

  it('is refused beyond 1024 bytes, and the connection goes on', async () => {
    const refusal = await refusalOf(cluster[0], connection.query('big', 'x'.repeat(1024)))
    expect(refusal).toMatchObject({ code: 'AGENT_ERROR', reason: 'TOO_LARGE', command: 'query' })
    expect(refusal.message).toMatch(/query exceeds limit of 1024 bytes \(send less: /)
    const fits$ = connection.query('reverse', 'x'.repeat(880), { ...everyone, filterNodes: ['db-3'] })
    expect(await allAnswersOf(1, fits$)).toMatchObject([{ text: 'x'.repeat(880) }])
  })

  it('refuses an empty name, and numbers that Serf cannot take, at the call', () => {
    expect(() => connection.query('')).toThrow(TypeError)
    for (const timeout of [0, 0.5, -1, NaN, Infinity, 2 ** 31])
      expect(() => connection.query('who', '', { timeout })).toThrow(RangeError)
    for (const relayFactor of [-1, 0.5, 256, NaN])
      expect(() => connection.query('who', '', { relayFactor })).toThrow(RangeError)
    expect(() => connection.query('who', '', { filterNodes: [''] })).toThrow(TypeError)
  })
})

it('query skips the acks and responses without a node that an agent may send at the deadline', async () => {
  const { peer, connection } = await ready()
  const answers = valuesOf(connection.query('who', '', { requestAck: true }))
  const seq = await peer.seqOf('query')
  peer.reply(seq)
  for (const record of [ack('a'), response('a'), response(''), ack(''), done]) peer.reply(seq, record)
  expect(await answers).toMatchObject([
    { type: 'ack', from: 'a' },
    { type: 'response', from: 'a' },
  ])
  connection.close()
})
