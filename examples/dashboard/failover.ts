import type { Agent } from './state'

/**
 * The health score from which an agent counts as cut off. It rises up to 7 while the agent's probes get no reply at all
 * (memberlist, state.go, `probeNode`). In a large cluster, such an agent lists most members as alive for a long time.
 */
const CUT_OFF_SCORE = 4

/** A small difference is no reason to switch, because the agents learn of each change at different times. */
export function seesBetter(one: Agent | undefined, other: Agent | undefined): boolean {
  if (one?.alive === undefined || other?.alive === undefined || other.alive >= 2 * one.alive) return false
  return one.alive >= 2 * other.alive || (one.healthScore === 0 && (other.healthScore ?? 0) >= CUT_OFF_SCORE)
}

/** The index of the next agent that answers and is not cut off. If there is none, simply that of the next one. */
export function nextAgent(agents: readonly Agent[], current: number): number {
  const inTurn = agents.map((_, step) => (current + 1 + step) % agents.length)
  const isGood = (agent: Agent | undefined) =>
    agent?.alive !== undefined && !agents.some((other) => seesBetter(other, agent))
  return inTurn.find((index) => isGood(agents[index])) ?? inTurn[0] ?? 0
}
