/** What goes wrong with an agent, or with the connection to it. */
import type { SimulatedAgent } from '../simulated-agent'
import { now } from '../virtual-time'
import { choose, pick, type StepKind, type Steps } from './step'

const COMMANDS = [
  ...(['*', 'handshake', 'auth', 'members', 'members-filtered', 'event', 'tags'] as const),
  ...(['query', 'respond', 'stream', 'monitor', 'leave', 'stats', 'get-coordinate'] as const),
] as const

/** Most faults hit the agent that the client uses. */
const fault = (weight: number, run: (agent: SimulatedAgent, variant: number) => unknown): StepKind => ({
  weight,
  run(world, variant) {
    world.markFault()
    const result = run((variant >= 45 && pick(world.agents, variant)) || world.agent, variant)
    return result instanceof Promise ? result : undefined
  },
})

export const FAULTS: Steps = {
  cut: fault(10, ({ test }, variant) => test.disconnect(choose(variant, 'fin', 'rst'))),
  restart: fault(6, async (agent, variant) => {
    await agent.test.stop()
    if (variant >= 20) agent.setScripts(variant >> 1)
    await agent.test.restart({ alone: variant % 3 === 2 })
  }),
  stop: fault(4, ({ test }) => test.stop()),
  start: fault(6, (agent) => agent.start()),
  refuse: fault(2, ({ test }) => test.faults.refuse()),
  freeze: fault(
    6,
    (agent, variant) => (agent.frozenUntil = now() + choose(variant, 100, 1_000, 6_000, 20_000)),
  ),
  drop: fault(8, ({ test }, variant) =>
    test.faults
      .next(choose(variant, ...COMMANDS))
      .drop(variant < 30 ? 'fin' : 'rst', { after: choose(variant, 'request', 'header', 7) }),
  ),
  silence: fault(2, (agent, variant) => {
    agent.wasSilenced = true
    agent.test.faults.next(choose(variant, ...COMMANDS)).silence()
  }),
  /** Whatever the next command is. */
  silenceAll: fault(0, (agent) => {
    agent.wasSilenced = true
    agent.test.faults.next('*').silence()
  }),
  split: fault(2, ({ test }, variant) => test.faults.split(40 + variant)),
  wipeTags: fault(2, ({ test }, variant) => {
    if (test.running) test.update('self', choose(variant, {}, { role: 'other' }))
  }),
}
