import { asyncScheduler, EMPTY, scheduled, switchMap } from 'rxjs'
import type { Payload } from '../payload'
import type { Steps } from '../protocol/call'
import { queryCall, type QueryOptions } from '../protocol/calls/queries'
import { asksNobody, audienceOf, checkWildcards } from './audience'
import { type Answer, endConditionsOf, endingWhen } from './until'

/** See `Commands.query`. The list of asked members is read only if a share of them, or everyone, has to respond. */
export function queryOf(name: string, payload: Payload | undefined, options: QueryOptions): Steps<Answer> {
  const call = queryCall(name, payload, options)
  checkWildcards(options)
  const conditions = endConditionsOf(options)
  // If this completed within `subscribe`, `repeat()` would subscribe again and again, until the stack is full.
  if (asksNobody(options)) return () => scheduled([], asyncScheduler)
  if (conditions?.minShare === undefined) return (run, clock) => run(call).pipe(endingWhen(conditions, clock))
  const findAudience = audienceOf(options)
  return (run, clock) =>
    findAudience(run).pipe(
      switchMap(({ asked }) =>
        asked.length === 0 ? EMPTY : run(call).pipe(endingWhen(conditions, clock, asked)),
      ),
    )
}
