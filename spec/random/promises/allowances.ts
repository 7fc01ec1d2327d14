/**
 * Where the client departs from a promise without harming a program. Each function allows for one cause, and has a
 * plan in rare-plans.spec.ts. CONTRIBUTING.md says when to add one.
 */
import { LONGEST_EXTENSION } from '../blocks'
import type { ArrivedQuery, Use } from '../use'
import type { World } from '../world'

/**
 * If the client is closed inside the `subscribe` of a shared membership, the membership ends a turn later. A new
 * subscriber can still join it, and then completes instead of failing with `CLOSED`.
 */
export const joinsEndingMembership = ({ began, call }: Use, world: World): boolean =>
  call === 'membership' && world.wasClosedInsideSubscribe && began === world.closedAt

/**
 * The queries that were inside a pipeline when it was unsubscribed, and that no pipeline has passed on. The agent
 * may have their answers, but the client has not read the confirmation, so `drain` waits for them.
 */
export function unconfirmedAnswers({ uses }: World): ArrivedQuery[] {
  const answering = uses.filter(({ server }) => server?.answers)
  return answering
    .filter(({ ended }) => ended === 'unsubscribed')
    .flatMap(({ server }) => server?.arrived ?? [])
    .filter(({ text }) => !answering.some(({ server }) => server?.passedOnAt.has(text)))
}

/** A `tags` only notices its timeout in its turn. These are the `keepTags` calls that may have delayed that turn. */
function keepTagsAhead({ began, error, tag }: Use, world: World, timeout: number): Use[] {
  const hasMissedTurn = tag !== undefined && error?.code === 'TIMEOUT' && error.notSent
  if (!hasMissedTurn || !world.hasHadFault) return []
  return world.uses.filter(
    (use) => use.keeper && use.began <= began && (use.endedAt ?? Infinity) > began + timeout,
  )
}

/**
 * By how many ms a `tags` may time out late behind `keepTags` calls that end. Each of them asks the other programs, and
 * then makes its last change with a new timeout, which can end after that of the `tags`. It gives up after 5 s.
 */
export function delayBehindLastChanges(tags: Use, world: World, timeout: number): number {
  const ending = keepTagsAhead(tags, world, timeout).filter(
    ({ keeper }) => (keeper?.releasedAt ?? world.endingAt ?? Infinity) <= tags.began,
  )
  return Math.min(ending.length * timeout, Math.max(0, 5_000 - timeout))
}

/**
 * By how many ms a `tags` may time out late behind the checks of `keepTags`, even long after a block. A check that the
 * block has made overdue gets an extension for each of its two requests, which makes the next check overdue too.
 */
export function delayBehindOverdueChecks(tags: Use, world: World, timeout: number): number {
  const hasBlockedCheck = world.uses.some(
    ({ began, endedAt = Infinity, keeper }) => keeper && world.blocks.anyDuring(began, endedAt),
  )
  return hasBlockedCheck ? keepTagsAhead(tags, world, timeout).length * 2 * LONGEST_EXTENSION : 0
}
