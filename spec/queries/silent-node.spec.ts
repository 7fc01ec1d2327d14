import { map, type Observable, toArray } from 'rxjs'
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

  /**
   * Makes a call while c is frozen, and returns its last value. It repeats the call only if the agent's own frames show
   * that the machine was too slow: a or b has not answered within the call's limit, or c has been found failed.
   */
  async function whileFrozen<T>(limit: number, call: () => Observable<T>): Promise<T> {
    const attempt = async () => {
      await untilAllAreReached()
      await agentOf('c').freeze()
      try {
        const began = performance.now()
        using frames = observe(
          asker.frames$.pipe(map(({ body }) => (body as { From?: string } | undefined)?.From)),
        )
        const result = (await valuesOf(call())).at(-1) as T
        const haveBoth = frames.values.includes('a') && frames.values.includes('b')
        const wasLate = !haveBoth && performance.now() - began > limit - 10 // Timers can fire a little early.
        const hasFailed = (await valueOf(asker.members())).some(({ status }) => status !== 'alive')
        return wasLate || hasFailed ? undefined : { result }
      } finally {
        agentOf('c').signal('SIGCONT')
      }
    }
    return (await until('a and b answer in time', attempt, 60_000)).result
  }

  needs('unix').describe('while it is frozen,', () => {
    it('is silent for reachability', async () => {
      const reachability = await whileFrozen(1_500, () => asker.reachability({ timeout: 1_500 }))
      expect(reachability).toEqual({ reached: ['a', 'b'], silent: ['c'], unexpected: [] })
    })

    it('is missing for queryProgress', async () => {
      const progress = await whileFrozen(1_500, () =>
        asker.queryProgress('who', '', { ...relayed, timeout: 1_500 }),
      )
      expect(progress).toMatchObject({ asked: ['a', 'b', 'c'], missing: ['c'], done: true })
    })

    it.each([
      [{ share: 0.6 }, LONG],
      [{ responses: 2 }, LONG],
      [{ quiet: 1_000 }, 1_000],
    ])('is not waited for with until: %j', async (until, limit) => {
      const answers = await whileFrozen(limit, () =>
        asker.query('who', '', { ...relayed, until }).pipe(toArray()),
      )
      expect(answers.map(({ from }) => from).sort()).toEqual(['a', 'b'])
    })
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
