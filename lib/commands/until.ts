/** The option `until`: what ends a query before its deadline. */
import { connect, debounce, defer, distinct, type MonoTypeOperatorFunction, takeUntil, takeWhile } from 'rxjs'
import { checkInteger, checkMilliseconds, withDefaults } from '../support/arguments'
import { shown } from '../support/shown'
import type { QueryAck, QueryOptions, QueryResponse } from '../protocol/calls/queries'
import type { Clock } from '../support/clock'
import { timeout$ } from '../support/timeout'

export type Answer = QueryAck | QueryResponse

/** A query ends as soon as one of these conditions holds. */
interface EndConditions {
  /** This many responses have come, from any node. */
  readonly responses: number
  /** At least this share of the asked members has responded. `undefined` if no share is required. */
  readonly minShare: number | undefined
  /** Whether `minShare` also requires an ack of every asked member. */
  readonly acks: boolean
  /** This many ms have passed since the latest answer. */
  readonly quiet: number | undefined
}

/**
 * Checks the option `until`. Returns `undefined` if the query ends only at its deadline.
 * @throws TypeError or RangeError for conditions that do not exist or are out of range.
 */
export function endConditionsOf({
  until = 'deadline',
  requestAck = false,
}: QueryOptions): EndConditions | undefined {
  if (until === 'deadline') return undefined
  if (until === 'everyone') return { responses: Infinity, minShare: 1, acks: requestAck, quiet: undefined }
  if (typeof until !== 'object')
    throw new TypeError(`the option until must be 'deadline', 'everyone' or an object, not ${shown(until)}`)
  const defaults = { responses: Infinity, share: undefined, quiet: undefined }
  const { responses, share, quiet } = withDefaults(until, defaults, 'the option until')
  if (responses !== Infinity) checkInteger(responses, 1, Number.MAX_SAFE_INTEGER, 'until.responses')
  if (quiet !== undefined) checkMilliseconds(quiet, 1, 'until.quiet')
  if (share !== undefined && !(share > 0 && share <= 1))
    throw new RangeError(`until.share must be above 0 and at most 1, not ${shown(share)}`)
  return { responses, minShare: share, acks: false, quiet }
}

/**
 * Completes when one of the conditions holds. Drops the second ack and the second response of a node. If `conditions`
 * is `undefined`, changes nothing.
 * @param asked The members that were asked. Only the condition `minShare` needs them.
 */
export function endingWhen(
  conditions: EndConditions | undefined,
  clock: Clock,
  asked: readonly string[] = [],
): MonoTypeOperatorFunction<Answer> {
  if (!conditions) return (answers$) => answers$
  const { quiet } = conditions
  return (answers$) =>
    defer(() => {
      const counted$ = answers$.pipe(
        distinct(({ type, from }) => `${type} ${from}`),
        takeWhile(needsMore(conditions, new Set(asked)), /* inclusive */ true),
      )
      if (quiet === undefined) return counted$
      return counted$.pipe(
        connect((shared$) => shared$.pipe(takeUntil(shared$.pipe(debounce(() => timeout$(quiet, clock)))))),
      )
    })
}

/** Returns a function that counts each answer, and says whether the query needs more answers. */
function needsMore(
  { responses, minShare = Infinity, acks }: EndConditions,
  asked: ReadonlySet<string>,
): (answer: Answer) => boolean {
  let allResponses = 0
  const fromAsked = { response: 0, ack: 0 }
  return ({ type, from }) => {
    if (type === 'response') allResponses++
    if (asked.has(from)) fromAsked[type]++
    const shareReached =
      fromAsked.response / asked.size >= minShare && (!acks || fromAsked.ack === asked.size)
    return allResponses < responses && !shareReached
  }
}
