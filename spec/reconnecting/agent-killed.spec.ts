import { filter, map } from 'rxjs'
import { createClient, type QueryEvent } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { failureOf } from '../support/observe/failure'
import { observe } from '../support/observe/recording'
import { SerfAgent } from '../support/agents/serf-agent'
import { turn } from '../support/time/turn'
import { until } from '../support/time/until'
import { valueOf } from '../support/observe/values'
import { needs } from '../support/run/needs'

const host = '127.0.0.1'
const reconnect = { initialDelay: 10, maxDelay: 50 }
const where = ({ port, gossip }: SerfAgent) => ({ port, bindPort: Number(gossip.split(':')[1]) })

/** The same agent once more, with the same ports. */
const again = (agent: SerfAgent, options = {}) => SerfAgent.start({ ...where(agent), ...options })

async function fires(client: ReturnType<typeof createClient>, seen: () => number): Promise<void> {
  const before = seen()
  await until('an event arrives', async () => {
    await valueOf(client.event('alive'))
    return seen() > before
  })
}

describe('an agent that is killed', () => {
  needs('unix').it(
    'during two thousand requests and a stream: reads get their values, writes get an error, the stream goes on',
    async () => {
      let agent = await SerfAgent.start()
      // Reads are sent again until their timeout has passed: on a busy machine an agent takes long to start.
      using client = createClient({ host, port: agent.port, timeout: 60_000, reconnect })
      const status = observe(client.status$)
      const gaps = observe(client.gaps$)
      const stream = observe(client.stream('user'))
      await fires(client, () => stream.values.length)
      const read = () => observe(client.members())
      // Most are queries: beyond 100 at once, events wait in the client, and so are not lost with the connection.
      const write = (_: unknown, index: number) =>
        observe<unknown>(index % 10 === 0 ? client.event('x') : client.query('x', '', { timeout: 100 }))
      const reads = Array.from({ length: 500 }, read)
      const writes = Array.from({ length: 500 }, write)
      await until('replies come in', () => reads.some(({ ended }) => ended))
      // What is sent to a frozen agent is certainly pending when it is killed. What is not sent yet would wait for the
      // next one, and a client writes after it has read its sockets.
      await agent.freeze()
      reads.push(...Array.from({ length: 500 }, read))
      writes.push(...Array.from({ length: 500 }, write))
      await turn()
      await turn()
      await agent.stop()
      expect(reads.filter(({ ended }) => !ended).length).toBeGreaterThanOrEqual(500)
      agent = await again(agent)
      await using revived = agent
      revived.expectAlive()
      await until('all have ended', () => [...reads, ...writes].every(({ ended }) => ended))
      expect(reads.filter(({ values, completed }) => completed && values.length === 1)).toHaveLength(1_000)
      const failed = writes.filter(({ completed }) => !completed)
      expect(failed.length).toBeGreaterThanOrEqual(500)
      for (const one of failed) {
        expect(one).toMatchObject({ values: [], error: { name: 'ConnectionError', code: 'CONNECTION_LOST' } })
      }
      await fires(client, () => stream.values.length)
      expect(stream.error).toBeUndefined()
      expect(gaps.values).toMatchObject([{ reason: 'reconnected' }])
      expect(status.values).toEqual(['idle', 'connecting', 'ready', 'reconnecting', 'ready'])
    },
  )

  it('during a query: the query errors, and an answer to an old one is refused', async () => {
    let agent = await SerfAgent.start()
    using client = createClient({ host, port: agent.port, timeout: 60_000, reconnect })
    const questions: QueryEvent[] = []
    const listening = client.stream('query:q').subscribe((question) => questions.push(question))
    await valueOf(client.members())
    const query = observe(client.query('q', 'hello', { timeout: 20_000, requestAck: true }))
    await until('the query has come', () => questions[0] !== undefined && query.values.length > 0)
    await agent.stop()
    await until('the query has ended', () => query.ended)
    expect(query.error).toMatchObject({ code: 'CONNECTION_LOST' })
    agent = await again(agent)
    await using revived = agent
    revived.expectAlive()
    await valueOf(client.members())
    // On the new connection this id is that of another query.
    const other = observe(client.query('q', 'again', { timeout: 20_000 }))
    await until('another query has come', () => questions[1] !== undefined)
    expect(questions[1]?.id).toBe(questions[0]?.id)
    await expect(failureOf((questions[0] as QueryEvent).respond('late'))).resolves.toMatchObject({
      code: 'CONNECTION_LOST',
    })
    await valueOf((questions[1] as QueryEvent).respond('in time'))
    await until('the answer has come', () => other.values[0]?.text === 'in time')
    listening.unsubscribe()
  })

  it('in the middle of a message, which the next connection delivers whole', async () => {
    await using agent = await TestAgent.start()
    const commands = observe(agent.requests$.pipe(map(({ command }) => command)))
    agent.faults.next('members').drop('rst', { after: 100 })
    using client = createClient({ host, port: agent.port, reconnect })
    expect(await valueOf(client.members())).toHaveLength(1)
    expect(commands.values).toEqual(['handshake', 'members', 'handshake', 'members'])
  })

  it.each(['handshake', 'auth'] as const)(
    'during the %s: the first time an error, later another attempt',
    async (step) => {
      await using agent = await TestAgent.start({ authKey: 'k' })
      agent.faults.every(step).drop('rst')
      using client = createClient({ host, port: agent.port, authKey: 'k', reconnect })
      await expect(failureOf(client.event('x'))).resolves.toMatchObject({
        name: 'ConnectionError',
        code: 'CONNECTION_LOST',
      })
      agent.faults.clear()
      const stream = observe(client.stream())
      await agent.streaming()
      const attempts = observe(agent.requests$.pipe(filter(({ command }) => command === step)))
      agent.faults.every(step).drop('rst')
      agent.disconnect('rst')
      await attempts.reaches(4)
      agent.faults.clear()
      await agent.streaming()
      expect(stream.error).toBeUndefined()
    },
  )
})
