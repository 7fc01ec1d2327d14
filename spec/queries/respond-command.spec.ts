import { concat, defer, last, merge, of } from 'rxjs'
import { ConnectionError, type Connection, type QueryEvent, type QueryResponse, respond } from 'serfx'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { listening, observe, type Recording } from '../support/observe/recording'
import { failureOf, refusalOf } from '../support/observe/failure'
import { opened } from '../support/agents/opened'
import { until } from '../support/time/until'
import { valueOf, valuesOf } from '../support/observe/values'

describe.each(agentKinds)('respond, on $kind', ({ start }) => {
  let agent: Agent
  let asking: Connection
  let answering: Connection
  let queries: Recording<QueryEvent>

  beforeAll(async () => {
    agent = await start({ name: 'answers' })
    ;[asking, answering] = await Promise.all([opened(agent), opened(agent)])
    queries = await listening(answering, answering.stream('query'))
  })
  afterAll(async () => {
    asking.close()
    answering.close()
    await stopAll(agent)
  })

  /** Asks a question that nobody has asked before; whoever asked gives it up at the end of the block. */
  const ask = async (name: string, timeout = 15_000) => {
    const answers = observe<QueryResponse>(asking.query(name, undefined, { timeout }))
    const query = await queries.find(`the query ${name}`, (candidate) => candidate.name === name)
    return { answers, query, [Symbol.dispose]: () => answers.unsubscribe() }
  }

  it.each([
    ['a string', 'ünï ☃ 🦀\n'],
    ['an empty string', ''],
    ['nothing', undefined],
    ['any bytes', Buffer.from([0, 255, 128, 10])],
    ['a part of other bytes', Uint8Array.of(9, 1, 2, 9).subarray(1, 3)],
  ])('sends %s to the asker, by the query and by its id', async (what, payload) => {
    using first = await ask(`for ${what}`)
    expect(await valuesOf(first.query.respond(payload))).toEqual([undefined])
    using second = await ask(`for ${what} by id`)
    expect(await valuesOf(answering.respond(second.query.id, payload))).toEqual([undefined])
    for (const { answers } of [first, second]) {
      expect(await answers.find('the answer')).toMatchObject({
        from: 'answers',
        payload: Buffer.from(payload ?? ''),
      })
    }
  })

  it('is sent at each subscription, refused the second time, and the connection goes on', async () => {
    using asked = await ask('twice')
    const response$ = asked.query.respond('once')
    await valueOf(answering.stats())
    expect(asked.answers.values).toEqual([])
    await valueOf(response$)
    const refusal = await refusalOf(agent, response$)
    expect(refusal).toMatchObject({ code: 'AGENT_ERROR', reason: 'ALREADY_ANSWERED', command: 'respond' })
    expect(refusal.message).toContain('response already sent')
    await asked.answers.find('the answer')
    expect(asked.answers.values).toHaveLength(1)
    expect(await valueOf(answering.members())).toHaveLength(1)
  })

  it.each([0, 4711, 2n ** 64n - 1n])('is refused for the id %d, which no query has', async (id) => {
    const refusal = await refusalOf(agent, answering.respond(id, 'nobody asked'))
    expect(refusal).toMatchObject({ code: 'INVALID_QUERY_ID', command: 'respond', body: undefined })
    expect(refusal.message).toContain('No pending queries matching ID')
  })

  it('is refused for an id of another connection', async () => {
    using asked = await ask('elsewhere')
    using other = await opened(agent)

    const refusal = await refusalOf(agent, other.respond(asked.query.id, 'not mine'))

    expect(refusal).toMatchObject({ code: 'INVALID_QUERY_ID', command: 'respond' })
    await valueOf(asked.query.respond('mine'))
    expect((await asked.answers.find('the answer')).text).toBe('mine')
  })

  it('is refused past the deadline', async () => {
    using asked = await ask('too late', 50)
    // The node that answers sets its own deadline, a little after the asker's (serf/serf.go, `handleQuery`).
    const deadline = performance.now() + 50
    await until('both deadlines', () => asked.answers.completed && performance.now() > deadline)

    const refusal = await refusalOf(agent, asked.query.respond('late'))

    // For a moment after the deadline the agent still knows the query, but takes no answer to it.
    expect(refusal).toMatchObject({ code: 'INVALID_QUERY_ID', command: 'respond' })
    expect(asked.answers.values).toEqual([])
  })

  it('is refused beyond 1024 bytes; a smaller answer is accepted afterwards', async () => {
    using asked = await ask('too big')

    const refusal = await refusalOf(agent, asked.query.respond('x'.repeat(1025)))

    expect(refusal).toMatchObject({ code: 'AGENT_ERROR', reason: 'TOO_LARGE', command: 'respond' })
    expect(refusal.message).toContain('response exceeds limit of 1024 bytes')
    expect(await valuesOf(asked.query.respond('x'.repeat(900)))).toEqual([undefined])
    expect((await asked.answers.find('the answer')).text).toBe('x'.repeat(900))
    expect(asked.answers.values).toHaveLength(1)
  })

  it('of several processes is accepted once, and the others go on', async () => {
    using other = await opened(agent)
    const answer = respond<QueryEvent>(() => 'me')
    using workers = await listening(other, other.stream('query').pipe(answer))
    using asked = await ask('who')
    using late = observe(merge(of(asked.query).pipe(answer), of(asked.query).pipe(answer)))

    await late.reaches(2)
    await workers.find('the query', ({ name }) => name === 'who')
    expect(late.error ?? workers.error).toBeUndefined()
    expect(await asked.answers.find('the answer')).toMatchObject({ text: 'me' })
    expect(asked.answers.values).toHaveLength(1)
  })

  it('cancels the steps after a command, unless they end with last()', async () => {
    const install = jest.fn(() => Promise.resolve())
    const steps$ = concat(answering.tags({ state: 'busy' }), defer(install), of('ok'))
    using asked = await ask('deploy')

    await valueOf(of(asked.query).pipe(respond(() => steps$)))
    expect(install).not.toHaveBeenCalled()

    await valueOf(of(asked.query).pipe(respond(() => steps$.pipe(last()))))
    expect(install).toHaveBeenCalledTimes(1)
    await asked.answers.find('the answer')
    expect(asked.answers.values).toMatchObject([{ text: 'ok' }])
  })

  it('is lost with the connection that delivered the query', async () => {
    const gone = await opened(agent)
    const stream = await listening(gone, gone.stream('query:gone'))
    using asked = await ask('gone')
    const query = await stream.find('the query')
    gone.close()

    const error = await failureOf(query.respond('from nowhere'))

    expect(error).toBeInstanceOf(ConnectionError)
    expect(error).toMatchObject({ code: 'CLOSED', address: `${agent.host}:${agent.port}` })
    expect(String(error)).toContain('respond')
    expect(asked.answers.values).toEqual([])
  })

  it('is refused at the call for an id that is no integer, or no payload', () => {
    expect(() => answering.respond(0.5)).toThrow(RangeError)
    expect(() => answering.respond(1, 7 as unknown as string)).toThrow(TypeError)
  })
})
