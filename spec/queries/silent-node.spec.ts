import { lastValueFrom } from 'rxjs'
import { type Client, type Connection, createClient, ofQuery, type QueryOptions, respond } from 'serfx'
import type { SerfAgent } from '../support/agents/serf-agent'
import { startCluster } from '../support/agents/cluster'
import { opened } from '../support/agents/opened'
import { failureOf } from '../support/observe/failure'
import { observe } from '../support/observe/recording'
import { valueOf, valuesOf } from '../support/observe/values'
import { until } from '../support/time/until'
import { needs } from '../support/run/needs'

/** A deadline that no spec sits out. */
const LONG = 60_000

/** Answers the query `who` on this agent's node. */
async function resident(agent: SerfAgent): Promise<Client> {
  const client = createClient({ host: agent.host, port: agent.port })
  observe(
    client.stream('query:who').pipe(
      ofQuery('who'),
      respond(() => agent.name),
    ),
  )
  await valueOf(client.stats())
  return client
}

describe('a node that says nothing', () => {
  let agents: SerfAgent[]
  let residents: Client[]
  let asker: Connection
  const agentOf = (name: string) => {
    const agent = agents.find((one) => one.name === name)
    if (!agent) throw new Error(`no agent ${name}`)
    return agent
  }

  beforeAll(async () => {
    agents = await startCluster({ name: 'a' }, { name: 'b' }, { name: 'c' })
    residents = await Promise.all(agents.map(resident))
    asker = await opened(agentOf('a'))
  })
  afterAll(async () => {
    asker.close()
    for (const client of residents) client.close()
    await Promise.all(agents.map((agent) => agent.stop()))
  })
  // An answer is one UDP packet. With a relay it comes twice, so that it hardly gets lost.
  const relayed = { relayFactor: 1, timeout: LONG }
  const names = async (options: QueryOptions) =>
    (await valuesOf(asker.query('who', undefined, { ...relayed, ...options }))).map(({ from }) => from).sort()
  const untilAllAreReached = () =>
    until('all are reached', async () => {
      const { reached, silent } = await valueOf(asker.reachability({ timeout: 2_000 }))
      return reached.join('') === 'abc' && silent.length === 0
    })

  it('is not reported while all answer', async () => {
    // Right after a cluster has formed an ack may get lost.
    await untilAllAreReached()
    expect(await names({ until: 'everyone' })).toEqual(['a', 'b', 'c'])
    const progress = await valuesOf(asker.queryProgress('who', '', { ...relayed, requestAck: true }))
    expect(progress[0]).toMatchObject({ asked: ['a', 'b', 'c'], missing: ['a', 'b', 'c'], done: false })
    expect(progress.at(-1)).toMatchObject({ missing: [], acks: new Set(['a', 'b', 'c']), done: true })
    expect(progress.at(-1)?.responses.get('b')?.text).toBe('b')
  })

  needs('unix').it('is reported, and waited for no longer than the limit', async () => {
    // An answer may be late, and c may be found failed. Then all is asked again, once c has recovered.
    const askWhileFrozen = async () => {
      await untilAllAreReached()
      await agentOf('c').freeze()
      try {
        return await Promise.all([
          valueOf(asker.reachability({ timeout: 1_500 })),
          lastValueFrom(asker.queryProgress('who', '', { ...relayed, timeout: 1_500 })),
          names({ until: { share: 0.6 }, timeout: 4_000 }),
          names({ until: { responses: 2 }, timeout: 4_000 }),
          names({ until: { quiet: 1_000 }, timeout: 4_000 }),
        ])
      } finally {
        agentOf('c').signal('SIGCONT')
      }
    }
    const answersInTime = async () => {
      const results = await askWhileFrozen()
      const [{ reached }, { missing }, ...lists] = results
      const haveBoth = [reached, ...lists].every((list) => list.includes('a') && list.includes('b'))
      return missing.join() === 'c' && haveBoth ? results : undefined
    }
    const [reachability, progress, share, responses, quiet] = await until('a and b', answersInTime, 60_000)
    expect(reachability).toEqual({ reached: ['a', 'b'], silent: ['c'], unexpected: [] })
    expect(progress).toMatchObject({ asked: ['a', 'b', 'c'], missing: ['c'], done: true })
    for (const answered of [share, responses, quiet]) expect(answered).toEqual(['a', 'b'])
  })

  it('errors everything that is built on a query when the connection is closed', async () => {
    const other = await opened(agentOf('a'))
    const ends = [
      failureOf(other.queryProgress('nobody-answers', undefined, { timeout: LONG })),
      failureOf(other.query('nobody-answers', undefined, { timeout: LONG, until: { quiet: 1_000 } })),
      failureOf(other.query('nobody-answers', undefined, { timeout: LONG, until: { share: 1 } })),
    ]
    await valueOf(other.stats())
    other.close()
    for (const end of [...ends, failureOf(other.reachability())])
      await expect(end).resolves.toMatchObject({ code: 'CLOSED' })
  })
})
