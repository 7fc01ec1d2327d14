import { firstValueFrom, type Observable, Subscription } from 'rxjs'
import { type Connection, type QueryOptions, RpcError } from 'serfx'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { opened } from '../support/agents/opened'
import { listening, observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'

const AWS = 'ip-10-0-12-34.eu-central-1.compute.internal'
const GOOGLE = 'gke-production-default-pool-8f3a91c2-x7kq.europe-west3-a.c.shop-123456.internal'

/** Finds the largest size that is accepted, by bisection. */
async function largest(isAccepted: (size: number) => Promise<boolean>): Promise<number> {
  let [fits, tooLarge] = [0, 1024]
  while (tooLarge - fits > 1) {
    const size = (fits + tooLarge) >> 1
    if (await isAccepted(size)) fits = size
    else tooLarge = size
  }
  // One in 32,768 queries has a random id below 65,536, which leaves 2 bytes more for the payload of the query and of
  // its responses (serf/serf.go, `Query`). So the result must hold for a second query too.
  while (!(await isAccepted(fits)) && fits > 0) fits--
  return fits
}

function isSizeError(error: unknown): boolean {
  if (error instanceof RpcError && error.message.includes(' exceeds ')) return true
  throw error
}

const succeeds = (command$: Observable<void>): Promise<boolean> =>
  firstValueFrom(command$).then(
    () => true,
    (error: unknown) => !isSizeError(error),
  )

describe.each(agentKinds)('the size limits of a $kind', ({ kind, startCluster }) => {
  /** The real agents of the specs are bound to 127.0.0.1, and their queries have this address in 4 bytes, not 16. */
  const shorterAddress = kind === 'serf agent' ? 12 : 0

  describe.each([
    { name: 'web-1', query: 897, response: 978, relayed: 917 },
    { name: AWS, query: 857, response: 938, relayed: 837 },
    { name: GOOGLE, query: 821, response: 902, relayed: 765 },
  ])('with the name $name', ({ name, ...room }) => {
    let agents: readonly Agent[]
    let connection: Connection
    let queries: Subscription

    // A new cluster for each spec, because the size of a Lamport counter grows with its value.
    beforeEach(async () => {
      const cluster = await startCluster({ name }, { name: 'db-1' })
      agents = cluster
      connection = await opened(cluster[0])
      queries = new Subscription()
    })
    afterEach(async () => {
      queries.unsubscribe()
      connection.close()
      await stopAll(...agents)
    })

    const roomInQuery = (options: QueryOptions) =>
      largest(async (size) => {
        using answers = observe(connection.query('load', 'x'.repeat(size), options))
        await valueOf(connection.stats()) // The agent replies in order, so it has accepted or refused the query.
        return answers.error === undefined || !isSizeError(answers.error)
      })

    it('leave room in a query for what its sender, filters and timeout do not need', async () => {
      const whole = room.query + shorterAddress
      expect(await roomInQuery({})).toBe(whole)
      expect(await roomInQuery({ timeout: 5_000, requestAck: true, relayFactor: 200 })).toBe(whole - 5)
      expect(await roomInQuery({ filterNodes: [AWS, GOOGLE, 'db-1'] })).toBe(whole - 138)
      expect(await roomInQuery({ filterTags: { role: 'web', host: AWS } })).toBe(whole - 93)
    })

    it('leave room in a response for what the name of the node and the relay do not need', async () => {
      using received = await listening(connection, connection.stream('query'))
      let count = 0
      const roomInResponse = (relayFactor: number) =>
        largest(async (size) => {
          const text = String(count++)
          queries.add(connection.query('load', text, { relayFactor, timeout: 50_000 }).subscribe())
          const query = await received.find('the query', (candidate) => candidate.text === text)
          return succeeds(query.respond('x'.repeat(size)))
        })
      expect(await roomInResponse(0)).toBe(room.response)
      expect(await roomInResponse(1)).toBe(room.relayed + shorterAddress)
      expect(await roomInResponse(2)).toBe(room.response) // Two nodes are too few for two relays.
    })

    it('deliver a response that is too large to be relayed, and no second one', async () => {
      using received = await listening(connection, connection.stream('query'))
      using answers = observe(connection.query('load', '', { relayFactor: 1, timeout: 50_000 }))
      const query = await received.find('the query')
      const long = 'x'.repeat(room.response)
      await expect(valueOf(query.respond(long))).rejects.toThrow(
        'relayed response exceeds limit of 1024 bytes',
      )
      await answers.find('the answer')
      await valueOf(query.respond('short'))
      // The answer to a later query takes the same way, so a second one to the first query would be here by then.
      using later = observe(connection.query('later', '', { timeout: 50_000 }))
      await valueOf((await received.find('the later query', (next) => next.name === 'later')).respond('ok'))
      await later.find('the later answer')
      expect(answers.values).toMatchObject([{ from: name, text: long }])
    })
  })

  it('leave the same room in events and tags for any name', async () => {
    const [agent] = await startCluster({ name: GOOGLE })
    try {
      using connection = await opened(agent)
      expect(await largest((size) => succeeds(connection.event('deploy', 'x'.repeat(size))))).toBe(476)
      expect(await largest((size) => succeeds(connection.event(AWS, 'x'.repeat(size))))).toBe(437)
      expect(await largest((size) => succeeds(connection.tags({ a: 'x'.repeat(size) })))).toBe(505)
      const hosts = { aws: AWS, google: GOOGLE }
      expect(await largest((size) => succeeds(connection.tags({ ...hosts, a: 'x'.repeat(size) })))).toBe(366)
    } finally {
      await agent.stop()
    }
  })
})
