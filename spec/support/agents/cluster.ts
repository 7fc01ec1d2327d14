import { RpcError } from 'serfx'
import { valueOf } from '../observe/values'
import { until } from '../time/until'
import type { Agent } from './agents'
import { opened } from './opened'
import { SerfAgent, type SerfAgentOptions } from './serf-agent'

/** Starts one real agent for each set of options, and resolves once each lists all as alive. */
export function startCluster(...options: SerfAgentOptions[]): Promise<SerfAgent[]> {
  // An agent passes each message on to members that it picks at random: twice with the profile `local`, and four times
  // with `lan` (memberlist/config.go, `RetransmitMult`). Twice can miss one of two others, about once in 500 queries.
  const profile = options.length > 2 ? 'lan' : 'local'
  return clusterOf(options.map((each) => SerfAgent.start({ profile, ...each })))
}

/** Joins the agents, and resolves once each lists all as alive. */
export async function clusterOf<A extends Agent>(starts: readonly Promise<A>[]): Promise<A[]> {
  const results = await Promise.allSettled(starts)
  const agents = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
  try {
    for (const result of results) if (result.status === 'rejected') throw result.reason
    for (const agent of agents) {
      using connection = await opened(agent)
      await until(`${agent.name} lists ${agents.length} members alive`, async () => {
        agent.expectAlive()
        const members = await valueOf(connection.members())
        if (members.filter(({ status }) => status === 'alive').length === agents.length) return true
        // News can get lost in gossip. A join exchanges all that both know.
        const others = agents.filter((other) => other !== agent).map(({ gossip }) => gossip)
        await valueOf(connection.join(others)).catch((error: unknown) => {
          // With the profile `local`, a join fails after 1 s (memberlist/config.go, `TCPTimeout`).
          if (!(error instanceof RpcError)) throw error
        })
        return false
      })
    }
    return agents
  } catch (error) {
    await Promise.allSettled(agents.map((agent) => agent.stop()))
    throw error
  }
}
