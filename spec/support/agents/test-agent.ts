import { TestAgent } from 'serfx/testing'
import type { Agent, AgentOptions } from './agents'
import { until } from '../time/until'

/** A TestAgent as the contract specs see it. */
export async function startTestAgent(options: AgentOptions = {}): Promise<Agent> {
  const { name = 'node-a', tags, authKey, encryptKey } = options
  const agent = await TestAgent.start({ name, tags, authKey, encryptKey })
  const { host, port, gossip } = agent
  const facade: Agent = {
    ...{ name, host, port, gossip, authKey },
    stop: () => agent.stop(),
    [Symbol.asyncDispose]: () => agent.stop(),
    restarted: async () => {
      await agent.restart({ alone: true })
      return facade
    },
    exited: async () => {
      await until(`${name} ends`, () => !agent.running)
    },
    // It cannot die on its own, since it runs in the process of the spec.
    expectAlive: () => undefined,
  }
  return facade
}
