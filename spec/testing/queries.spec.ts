import { once } from 'node:events'
import { type Connection, type QueryOptions, respond } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { opened } from '../support/agents/opened'
import { listening } from '../support/observe/recording'
import { valuesOf } from '../support/observe/values'
import { turn } from '../support/time/turn'
import { unpack, unpackAll } from '../support/wire/unpack'
import { requestBytes, WireConnection } from '../support/wire/wire-connection'

describe('queries of a TestAgent', () => {
  let agent: TestAgent
  let connection: Connection

  beforeEach(async () => {
    agent = await TestAgent.start({
      name: 'self',
      tags: { role: 'web' },
      members: [
        { name: 'db-1', tags: { role: 'db' } },
        { name: 'db-2', tags: { role: 'db', zone: 'eu' } },
        { name: 'gone', tags: { role: 'db' }, status: 'failed' },
      ],
      spuriousRecords: 3,
    })
    connection = await opened(agent)
  })
  afterEach(async () => {
    connection.close()
    await agent.stop()
  })

  const answersTo = async (name: string, options: QueryOptions & { requestAck?: false } = {}) => {
    const answers = await valuesOf(connection.query(name, 'I am', { timeout: 100, ...options }))
    return answers.map(({ from, text }) => `${from}: ${text}`)
  }

  it('are answered by the handler for each alive member that the filters select', async () => {
    agent.onQuery('who', ({ node, text }) => `${text} ${node}`)
    expect(await answersTo('who')).toEqual(['self: I am self', 'db-1: I am db-1', 'db-2: I am db-2'])
    expect(await answersTo('who', { filterNodes: ['db-1', 'gone', 'nobody'] })).toEqual(['db-1: I am db-1'])
    expect(await answersTo('who', { filterTags: { constructor: '.' } })).toEqual([])
  })

  it('lose answers that are late or too large', async () => {
    agent.onQuery('slow', async ({ node }) => {
      // The short timer starts before that of the deadline, and the long one after it, so they fire in that order.
      if (node !== 'db-1') await turn()
      await new Promise((resolve) => setTimeout(resolve, node === 'db-1' ? 20 : 300).unref())
      return 'slow'
    })
    agent.onQuery('big', ({ node }) => 'x'.repeat(node === 'db-1' ? 3 : 1100))
    expect(await answersTo('slow')).toEqual(['db-1: slow'])
    expect(await answersTo('big')).toEqual(['db-1: xxx'])
  })

  it('of other nodes resolve with what a client answers', async () => {
    const answered = connection.stream('query:upcase').pipe(respond(({ text }) => text.toUpperCase()))
    const stream = await listening(connection, answered)
    expect(await agent.query('upcase', 'abc', { timeout: 20_000 })).toEqual({
      payload: Buffer.from('ABC'),
      text: 'ABC',
    })
    stream.unsubscribe()
    expect(await agent.query('upcase', 'abc', { timeout: 20 })).toBeUndefined()
    await expect(agent.query('x'.repeat(2000))).rejects.toThrow(RangeError)
  })

  it('of other nodes refuse a second answer as a duplicate, not as too late', async () => {
    using received = await listening(connection, connection.stream('query'))
    const answer = agent.query('load', '', { timeout: 20_000 })
    const query = await received.find('the query')
    await valuesOf(query.respond('first'))
    expect(await answer).toMatchObject({ text: 'first' })
    await expect(valuesOf(query.respond('second'))).rejects.toMatchObject({ reason: 'ALREADY_ANSWERED' })
  })

  it('get one answer of the own node, from its handler or from a client', async () => {
    agent.onQuery('who', ({ node }) => (node === 'self' ? 'its handler' : undefined))
    using stream = await listening(connection, connection.stream('query:who').pipe(respond(() => 'a client')))
    expect(await answersTo('who')).toEqual(['self: its handler'])
    await stream.find('the query')
  })

  it('are answered only after the client has read the reply, as by a real agent', async () => {
    agent.onQuery('who', ({ node }) => node)
    using wire = await WireConnection.greeted(agent)
    const firstChunk = once(wire.socket, 'data') as Promise<[Buffer]>
    wire.send(requestBytes('query', 2, { Name: 'who', RequestAck: true, FilterNodes: ['db-1'] }))
    expect(unpackAll((await firstChunk)[0]).values).toEqual([{ Error: '', Seq: 2 }])
    const [, , ack, , response] = (await wire.received(5)).map(unpack)
    expect([ack, response]).toMatchObject([{ Type: 'ack' }, { Type: 'response' }])
  })

  it('end with the records from nobody that a test asks for, which a client skips', async () => {
    const bodies: unknown[] = []
    connection.frames$.subscribe(({ body }) => bodies.push(body))
    expect(await answersTo('silence')).toEqual([])
    expect(bodies).toContainEqual({ From: '', Payload: null, Type: 'response' })
  })
})

it.each<[string, (agent: TestAgent) => unknown]>([
  ['onQuery', (agent) => agent.onQuery('bad', () => Promise.reject(new Error('not today')))],
  [
    'onUserEvent',
    (agent) =>
      agent.onUserEvent('bad', () => {
        throw new Error('not today')
      }),
  ],
])('stop() rejects with the error that a handler of %s has thrown', async (_, prepare) => {
  const agent = await TestAgent.start()
  prepare(agent)
  using connection = await opened(agent)
  agent.userEvent('bad')
  expect(await valuesOf(connection.query('bad', undefined, { timeout: 100 }))).toEqual([])
  await expect(agent.stop()).rejects.toMatchObject({ cause: new Error('not today') })
  await agent.stop()
})
