import { TestAgent } from 'serfx/testing'
import { SerfAgent } from '../support/agents/serf-agent'

/** Starts each kind of agent that a workload can ask for. */
export const AGENTS = {
  real: () => SerfAgent.start({ tags: { role: 'web' }, encryptKey: Buffer.alloc(16).toString('base64') }),

  /** Adds and reaps a member at the events `add` and `reap`. Real agents would need several seconds for each. */
  reaping: async () => {
    const agent = await TestAgent.start({ quiescentPeriod: 0 })
    agent.onUserEvent('add', ({ text }) => agent.join({ name: text, tags: { [text]: text } }))
    agent.onUserEvent('reap', ({ text }) => {
      agent.fail(text)
      agent.reap(text)
    })
    return agent
  },
}
