import { TestAgent } from 'serfx/testing'
import { unpack } from '../support/wire/unpack'
import { WireConnection } from '../support/wire/wire-connection'
import { wireFixtures } from '../support/wire/wire-fixtures'
import { AGENTS, type AgentKind, GOSSIP } from '../support/wire/wire-scenes'

/** These replies differ from run to run, so only the names and the types of their fields are compared. */
const ONLY_IN_SHAPE = new Set(['stats', 'monitor'])
/** A real agent takes the body of these requests for another header. serfx never sends them. */
const DIFFERENT = new Set(['auth-required-with-body', 'members-with-body'])

/** What was sent under each seq, because replies of different seqs overtake each other. */
function bySeq(objects: readonly Buffer[]): Record<string, unknown[]> {
  const sorted: Record<string, unknown[]> = {}
  let seq = ''
  for (const bytes of objects) {
    const value = unpack(bytes) as { Seq?: number | bigint; Error?: string; LTime?: number }
    if (value.Seq !== undefined && value.Error !== undefined) seq = String(value.Seq)
    // It counts what has happened before, and Serf counts more.
    if (value.LTime !== undefined) value.LTime = 0
    ;(sorted[seq] ??= []).push(inOrder(value))
  }
  return sorted
}

/** Turns maps into lists of their entries, so that the order of the fields counts too. */
function inOrder(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return value
  return Object.entries(value).map(([key, entry]) => [key, inOrder(entry)])
}

function shapeOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return typeof value
  return Object.fromEntries(
    Object.entries(value)
      .map(([key, entry]) => [key, shapeOf(entry)] as const)
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  )
}

describe.each(Object.keys(AGENTS) as AgentKind[])(
  'a TestAgent replies as the agent "%s" did, from which the replies were captured',
  (kind) => {
    let agent: TestAgent

    beforeAll(async () => {
      const options = AGENTS[kind]
      const own = { name: options.name, ...GOSSIP }
      agent = await TestAgent.start({ ...options, members: [own] })
    })
    afterAll(() => agent.stop())
    // One scene must answer a query within a second. This clock stands still whenever the process does.
    beforeEach(() => jest.useFakeTimers({ advanceTimers: true }))
    afterEach(() => jest.useRealTimers())

    const fixtures = wireFixtures.filter((fixture) => fixture.agent === kind && !DIFFERENT.has(fixture.name))
    it.each(fixtures)('$name', async (fixture) => {
      const { answer, requests, reply, objects, later } = fixture
      if (answer !== undefined) agent.onQuery('uptime', () => answer)
      using connection =
        fixture.greeted === false ? await WireConnection.open(agent) : await WireConnection.greeted(agent)
      const atOnce = requests.length - (later?.requests.length ?? 0)
      connection.send(Buffer.concat(requests.slice(0, atOnce)))
      await connection.received(objects)
      for (const request of requests.slice(atOnce)) connection.send(request)
      await connection.received(reply.length)
      if (fixture.closes) expect(await connection.ended()).toMatch(/fin|ECONNRESET/)

      expect(reply).toHaveLength(objects + (later?.objects ?? 0))
      const received = connection.objects.slice(0, reply.length)
      if (ONLY_IN_SHAPE.has(fixture.name)) {
        expect(received.map((bytes) => shapeOf(unpack(bytes)))).toEqual(
          reply.map((bytes) => shapeOf(unpack(bytes))),
        )
      } else expect(bySeq(received)).toEqual(bySeq(reply))
    })
  },
)
