/** What happens in a healthy cluster. */
import type { TestAgent } from 'serfx/testing'
import { now } from '../virtual-time'
import { action, choose, type Steps } from './step'

export const CLUSTER: Steps = {
  userEvent: action(16, (world, _, id) => world.fire(id)),
  userQuery: action(16, ({ agents, answers, answeredAt }, variant, id) => {
    for (const { test } of agents)
      void test.query(variant < 45 ? 'q0' : 'q1', id, { timeout: 300_000 }).then((answer) => {
        if (!answer) return
        answers.set(id, answer.text)
        answeredAt.set(id, now())
      })
  }),
  log: action(4, ({ agents }, _, id) => {
    for (const [index, { test }] of agents.entries()) test.log(`line ${id} of agent ${index}`)
  }),
  gossip: action(2, ({ agents }, variant) => {
    for (const agent of agents) agent.eventQueue = choose(variant, 250, 0, 247)
  }),
  /** Other programs send events through the same agents. A flow reads that from `stats`. */
  otherSenders: action(0, (world, variant) => {
    const eventsOfOthers = choose(variant, 3, 0, 10)
    if (eventsOfOthers > 0) world.mayBeChecked = true
    for (const agent of world.agents) agent.eventsOfOthers = eventsOfOthers
  }),
  member: action(10, ({ agents, changed }, variant, id) => {
    changed.add(`m${variant % 4}`)
    for (const { test } of agents) changeMember(test, variant, id)
  }),
  /** The sequence itself carries this out: it calls `event` 50 times a second, for longer than a burst may last. */
  flow: action(0, () => undefined),
  /** The sequence itself carries this out: it ends all faults, and checks the promises that hold at rest. */
  rest: action(4, () => undefined),
}

function changeMember(agent: TestAgent, variant: number, id: string): void {
  const name = `m${variant % 4}`
  const isListed = agent.members.some((member) => member.name === name)
  const change = isListed ? choose(variant, 'fail', 'join', 'leave', 'reap', 'fail') : 'join'
  if (change === 'join') agent.join({ name, tags: { id } })
  else agent[change](name)
}
