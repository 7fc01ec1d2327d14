import type { Connection } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { opened } from '../support/agents/opened'
import { SerfAgent } from '../support/agents/serf-agent'
import { refusalOf } from '../support/observe/failure'
import { listening, observe } from '../support/observe/recording'
import { valueOf, valuesOf } from '../support/observe/values'

describe.each([
  [
    'a serf agent with size limits of its own',
    () => {
      const limits = {
        user_event_size_limit: 2048,
        query_size_limit: 4096,
        query_response_size_limit: 8192,
      }
      return SerfAgent.start({ config: limits })
    },
  ],
  [
    'a TestAgent with the same limits',
    () => TestAgent.start({ userEventSizeLimit: 2048, querySizeLimit: 4096, queryResponseSizeLimit: 8192 }),
  ],
])('%s', (_, start) => {
  let agent: SerfAgent | TestAgent
  let connection: Connection

  beforeAll(async () => {
    agent = await start()
    connection = await opened(agent)
  })
  afterAll(async () => {
    connection.close()
    await agent.stop()
  })

  it('accepts events up to its limit', async () => {
    using events = await listening(connection, connection.stream('user'))
    await valueOf(connection.event('big', 'x'.repeat(1900)))
    expect((await events.find('the event')).payload).toHaveLength(1900)
    const refusal = await refusalOf(agent, connection.event('big', 'x'.repeat(2048)))
    expect(refusal.message).toContain('exceeds configured limit of 2048 bytes')
  })

  it('accepts queries and answers up to its limits', async () => {
    using queries = await listening(connection, connection.stream('query'))
    using answers = observe(connection.query('big', 'x'.repeat(3900), { timeout: 60_000 }))
    const query = await queries.find('the query')
    const refusal = await refusalOf(agent, query.respond('x'.repeat(8192)))
    expect(refusal.message).toContain('response exceeds limit of 8192 bytes')
    expect(await valuesOf(query.respond('x'.repeat(8000)))).toEqual([undefined])
    expect((await answers.find('the answer')).payload).toHaveLength(8000)
    const tooBig = await refusalOf(agent, connection.query('big', 'x'.repeat(4096)))
    expect(tooBig.message).toContain('query exceeds limit of 4096 bytes')
  })
})
