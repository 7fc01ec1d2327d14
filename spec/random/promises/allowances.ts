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

/**
 * By how many ms a `tags` that was never sent may time out late. It only notices its timeout in its turn, and each
 * `keepTags` ahead of it can wait up to 5 s longer for an agent that does not reply. A check that is overdue in its own
 * turn gets an extension even without a block (`timeUntil`), and a last change gives up after 5 s.
 */
export function delayBehindKeepTags({ began, error, tag }: Use, world: World, timeout: number): number {
  const hasMissedTurn = tag !== undefined && error?.code === 'TIMEOUT' && error.notSent
  if (!hasMissedTurn || !world.hasHadFault) return 0
  const ahead = world.uses.filter(
    (use) => use.keeper && use.began <= began && (use.endedAt ?? Infinity) > began + timeout,
  )
  return ahead.length * LONGEST_EXTENSION
}

/**
 * The filters whose streams may be opened once more. With `watchDrops`, the client begins to connect before a new
 * stream has counted its first subscriber. If the callbacks for `connecting` join that stream and leave it again,
 * `SharedStreams` forgets it. It still runs for its first subscriber, but the next one opens another.
 */
export const forgottenStreams = ({ plan, endedInsideSubscribe }: World): Set<string> =>
  new Set(plan.options.watchDrops ? endedInsideSubscribe.flatMap(({ filter }) => filter ?? []) : [])
