/**
 * Where the client departs from a promise without harming a program. Each function matches one cause and nothing else,
 * and has a plan in rare-plans.spec.ts. CONTRIBUTING.md says when to add one.
 */
import type { ArrivedQuery, Use } from '../use'
import type { World } from '../world'

/**
 * If the client is closed inside the `subscribe` of a shared membership, that only ends in the next turn. Until then,
 * a new subscriber joins it, and completes instead of failing with `CLOSED`.
 */
export const joinsEndingMembership = ({ began, call }: Use, world: World): boolean =>
  call === 'membership' && world.wasClosedInsideSubscribe && began === world.closedAt

/**
 * The queries that were inside a pipeline when it was unsubscribed, and that no other pipeline has answered. The agent
 * may have their answers, but the client has not read the confirmation, so `drain` waits for them.
 */
export function unconfirmedAnswers({ uses }: World): ArrivedQuery[] {
  const answering = uses.filter(({ server }) => server?.answers)
  return answering
    .filter(({ ended }) => ended === 'unsubscribed')
    .flatMap(({ server }) => server?.arrived ?? [])
    .filter(({ text }) => !answering.some(({ server }) => server?.passedOnAt.has(text)))
}

/**
 * By how many ms a `tags` may time out late, because it only notices its timeout in its turn. The calls before it
 * usually time out first. But each `keepTags` that ends gets a new timeout after it has asked the other programs.
 */
export function waitForTurn({ began, error, tag }: Use, world: World, timeout: number): number {
  const deadline = began + timeout
  const isEndingAtDeadline = ({ endedAt = Infinity, keeper }: Use): boolean =>
    keeper !== undefined &&
    (keeper.releasedAt ?? world.endingAt ?? Infinity) <= deadline &&
    deadline < endedAt
  const hasMissedTurn = tag !== undefined && error?.code === 'TIMEOUT' && error.notSent
  return hasMissedTurn && world.hasHadFault ? timeout * world.uses.filter(isEndingAtDeadline).length : 0
}
