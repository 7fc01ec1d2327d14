import { type Observable, ReplaySubject, share } from 'rxjs'
import { inSubscriberContext } from '../../support/async-context'
import type { Clock } from '../../support/clock'
import { nameInErrors } from '../../connection/connection-errors'
import type { Dispatcher } from '../running/dispatcher'
import { type Members, membershipOf, type MembershipOptions, resolveMembershipOptions } from './membership'

/** Keeps one map of members for all subscribers with the same options. See `Client.membership`. */
export class SharedMemberships {
  private readonly memberships = new Map<string, Observable<Members>>()

  constructor(
    private readonly dispatcher: Dispatcher,
    private readonly reconnected$: Observable<unknown>,
    private readonly clock: Clock,
  ) {}

  of(options: MembershipOptions): Observable<Members> {
    const resolved = resolveMembershipOptions(options)
    const key = JSON.stringify(resolved)
    const known = this.memberships.get(key)
    if (known) return known
    const shared$ = membershipOf(this.dispatcher, this.reconnected$, resolved, this.clock).pipe(
      share({ connector: () => new ReplaySubject(1) }),
      nameInErrors('membership'),
    )
    const membership$ = inSubscriberContext(shared$)
    this.memberships.set(key, membership$)
    return membership$
  }
}
