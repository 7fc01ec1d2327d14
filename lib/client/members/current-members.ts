import { catchError, map, merge, NEVER, type Observable, of, share, take, throwIfEmpty } from 'rxjs'
import { nameInErrors } from '../../connection/connection-errors'
import { RpcError, SerfError, TimeoutError } from '../../errors'
import { Broadcast } from '../../support/broadcast'
import { after$ } from '../../support/clock'
import { timeout$ } from '../../support/timeout'
import { type Members, REJOIN_GRACE } from './known-members'
import type { MembershipParts } from './membership'

/** How long the members are kept up to date after a lookup, in ms, so that the next one needs no new list. */
const KEEP_UP_TO_DATE = 1_000

/**
 * Emits the members for one `lookup`, and completes. They come from the newest list that the client has read. It falls
 * back on the last known members while the agent is down or alone after a restart. It also does after the client has
 * ended, so that a service can finish its requests.
 * @param limit How long the first lookup waits for an agent, in ms; 0 is no limit.
 */
export function currentMembers(
  membership$: Observable<Members>,
  { known, clock }: MembershipParts,
  limit: number,
): Observable<Members> {
  const lingering$ = membership$.pipe(
    share({
      connector: () => new Broadcast<Members>({ replay: true }),
      resetOnRefCountZero: () => after$(KEEP_UP_TO_DATE, clock),
    }),
  )
  const timedOut$ = (limit === 0 ? NEVER : timeout$(limit, clock)).pipe(
    map(() => {
      throw new TimeoutError(`no agent has answered within ${limit} ms (the option timeout)`)
    }),
  )
  const ended = (): SerfError => new SerfError('the client has ended; create another one', 'CLOSED')
  return merge(lingering$.pipe(throwIfEmpty(ended)), timedOut$).pipe(
    take(1),
    catchError((error: unknown) => {
      const members = known.publish(REJOIN_GRACE)
      if (members && !(error instanceof RpcError)) return of(members)
      throw error
    }),
    // The emitted map can be old: other subscribers get a new one first, and other memberships read lists of their own.
    map((emitted) => known.forLookup() ?? emitted),
    nameInErrors('lookup'),
  )
}
