import * as fc from 'fast-check'
import { TestAgent } from 'serfx/testing'
import { freePort } from '../support/agents/free-port'
import { opened } from '../support/agents/opened'
import { valueOf } from '../support/observe/values'

const NAMES = ['a', 'b', 'c'] as const
type Name = (typeof NAMES)[number]

const name = fc.constantFrom(...NAMES)
const is = <const T extends string>(...actions: T[]) => fc.constantFrom(...actions)
const step = fc.oneof(
  fc.record({ name, action: is('joins'), other: name }),
  fc.record({ name, action: is('stops', 'sets a tag', 'rejoins') }),
  fc.record({ name, action: is('restarts', 'restarts alone', 'is replaced', 'is replaced on its port') }),
  fc.record({ name, action: is('waits'), ms: fc.constantFrom(400, 1_000) }),
)
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

/** The newest agent of a name, with the tags that it has started with and those that it should have now. */
interface Node {
  agent: TestAgent
  configured: Record<string, string>
  tags: Record<string, string>
}

let version = 0

async function startNode(name: Name, port?: number): Promise<Node> {
  const tags = { version: String(++version) }
  const agent = await TestAgent.start({ name, tags, port: port ?? (await freePort()) })
  return { agent, configured: tags, tags }
}

async function play(nodes: Record<Name, Node>, step: Step): Promise<void> {
  const node = nodes[step.name]
  const { agent } = node
  switch (step.action) {
    case 'joins': {
      const other = nodes[step.other].agent
      if (!agent.running || !other.running) return
      using connection = await opened(agent)
      expect(await valueOf(connection.join(other.gossip))).toBe(1)
      return
    }
    case 'sets a tag': {
      if (!agent.running) return
      node.tags = { version: String(++version) }
      using connection = await opened(agent)
      await valueOf(connection.tags(node.tags))
      return
    }
    case 'stops':
      return agent.stop()
    case 'rejoins':
      agent.rejoin()
      return
    case 'restarts':
    case 'restarts alone':
      node.tags = node.configured
      return agent.restart({ alone: step.action === 'restarts alone' })
    case 'is replaced':
    case 'is replaced on its port':
      await agent.stop()
      nodes[step.name] = await startNode(step.name, step.action === 'is replaced' ? undefined : agent.port)
      return
    case 'waits':
      jest.advanceTimersByTime(step.ms)
  }
}

/** Sequences that the random ones seldom include. */
const RARE: Step[][] = [
  [
    { name: 'a', action: 'joins', other: 'b' },
    { name: 'b', action: 'restarts alone' },
    { name: 'a', action: 'stops' },
    { name: 'b', action: 'rejoins' },
  ],
  [
    { name: 'a', action: 'joins', other: 'b' },
    { name: 'b', action: 'stops' },
    { name: 'a', action: 'joins', other: 'c' },
    { name: 'a', action: 'stops' },
  ],
  [
    { name: 'a', action: 'joins', other: 'b' },
    { name: 'b', action: 'restarts alone' },
    { name: 'a', action: 'waits', ms: 1_000 },
    { name: 'b', action: 'joins', other: 'c' },
    { name: 'b', action: 'stops' },
  ],
]

beforeEach(() => jest.useFakeTimers())
afterEach(() => jest.useRealTimers())

it('a test agent lists itself as alive with its own tags, and a stopped one does not stay alive', () =>
  fc.assert(
    fc.property(fc.array(step, { maxLength: 16, size: 'max' }), async (steps) => {
      const nodes = { a: await startNode('a'), b: await startNode('b'), c: await startNode('c') }
      const running = () => Object.values(nodes).filter(({ agent }) => agent.running)
      try {
        for (const step of [...steps, { name: 'a', action: 'waits', ms: 1_000 } as const]) {
          await play(nodes, step)
          for (const { agent, tags } of running())
            expect(agent.members[0]).toMatchObject({ name: agent.name, status: 'alive', tags })
        }
        const runningNames = running().map(({ agent }) => agent.name)
        for (const { agent } of running())
          for (const { name, status } of agent.members)
            if (status === 'alive') expect(runningNames).toContain(name)
      } finally {
        for (const { agent } of Object.values(nodes)) await agent.stop()
      }
    }),
    { seed: 1, numRuns: 200, examples: RARE.map((steps) => [steps]) },
  ))
