import { TestAgent } from 'serfx/testing'
import { fleet } from './fleet'

const EVENTS = [
  ['deploy', '{"service":"api","by":"ci"}'],
  ['cache-purge', '/assets/*'],
  ['config-reload', 'nginx'],
  ['backup-finished', '18.4 GB in 6 m 12 s'],
  ['certificate-renewed', 'api.example.org'],
] as const

/** How many events come in each turn. */
const BURSTS = [1, 0, 1, 2, 0, 1, 5, 3, 1, 0, 0, 1, 0, 2]
/** Milliseconds from the agent. */
const DISTANCES: Readonly<Record<string, number>> = { 'eu-west-1a': 0.3, 'us-east-1a': 71 }
/** Has failed before the start, so that a new user has something to find. */
const FAILED = 'prod-eu-west-1-worker-0005'
/** Fails now and then, and comes back. */
const UNSTEADY = 'prod-us-east-1-worker-0002'
/** Answers no query. */
const SILENT = 'prod-eu-west-1-redis-0002'
/** Never gets a new version. */
const FORGOTTEN = 'prod-eu-west-1-webhook-0003'

/** Starts an agent with a simulated cluster that stays as it is. */
export async function startFleet(size: number): Promise<TestAgent> {
  const members = fleet(size).map((member) =>
    member.name === FORGOTTEN ? { ...member, tags: { ...member.tags, version: '1.3.9' } } : member,
  )
  const agent = await TestAgent.start({ name: members[0]?.name, tags: members[0]?.tags, members })
  for (const [index, { name, tags }] of members.entries()) {
    const ms = index === 0 ? 0 : (DISTANCES[tags.zone] ?? 0.9) + (index % 7) / 10
    agent.place(name, { vec: [ms / 1_000, 0, 0, 0, 0, 0, 0, 0], height: 0, adjustment: 0, error: 0 })
  }
  return agent
}

/** Starts an agent in whose cluster things happen. */
export async function startDemo(): Promise<TestAgent> {
  const agent = await startFleet(60)
  agent.fail(FAILED)
  const deployed = agent.members.filter(({ tags }) => tags['role'] === 'api')
  const tagsOf = (node: string) => agent.members.find(({ name }) => name === node)?.tags
  agent.onQuery('version', ({ node }) => (node === SILENT ? undefined : tagsOf(node)?.['version']))
  agent.onQuery('uptime', ({ node }) => (node === SILENT ? undefined : `${Math.floor(process.uptime())} s`))

  let turn = 0
  setInterval(() => {
    turn++
    for (let count = BURSTS[turn % BURSTS.length] ?? 0; count > 0; count--) {
      const [event, payload] = EVENTS[(turn + count) % EVENTS.length] ?? EVENTS[0]
      agent.userEvent(event, payload, { coalesce: false })
    }
    if (turn % 7 === 0) void agent.query('uptime')
    if (turn % 60 === 10) agent.fail(UNSTEADY)
    if (turn % 60 === 30) agent.join({ name: UNSTEADY })
    if (turn % 6 === 0) {
      const step = turn / 6 - 1
      const { name, tags } = deployed[step % deployed.length] ?? { name: agent.name }
      agent.update(name, { ...tags, version: `1.${5 + Math.floor(step / deployed.length)}.0` })
    }
  }, 2_500).unref()
  return agent
}
