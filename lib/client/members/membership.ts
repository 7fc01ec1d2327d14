import {
  BehaviorSubject,
  defer,
  distinctUntilChanged,
  endWith,
  filter,
  finalize,
  ignoreElements,
  map,
  merge,
  NEVER,
  type Observable,
  of,
  repeat,
  retry,
  switchMap,
  take,
  takeUntil,
  tap,
  throwError,
} from 'rxjs'
import { ConnectionError, TimeoutError } from '../../errors'
import { MEMBER_EVENT_TYPES } from '../../events/event'
import { sameObjects } from '../../members/filter-members'
import type { Run } from '../../protocol/call'
import { membersCall } from '../../protocol/calls/members'
import { checkMilliseconds, withDefaults } from '../../support/arguments'
import { after$, type Clock } from '../../support/clock'
import { timeout$ } from '../../support/timeout'
import type { OwnStreams } from '../streams/own-streams'
import type { ClientStatus } from '../status'
import { type KnownMembers, type Members, REJOIN_GRACE } from './known-members'

/** When `membership` reads the agent's list, and how it treats a restarted agent. */
export interface MembershipOptions {
  /**
   * Milliseconds after which the list is read again if no event has arrived. Default: 60,000. In a cluster of several
   * members, it is read at least every 5,000 ms. With 0, it is only read after events and reconnects. If the agent has
   * a script for member events, the client gets no events, and reads the list every 1 to 5 s instead.
   */
  resync?: number | undefined
  /**
   * How long alive members stay in the map after a reconnect if the agent does not list them, in ms. An agent that has
   * just restarted lists only itself until it has rejoined its cluster. Default: 10,000. With 0, they are removed at
   * once.
   */
  rejoinGrace?: number | undefined
}

type ResolvedOptions = Readonly<Record<keyof MembershipOptions, number>>

export function resolveMembershipOptions(given: MembershipOptions): ResolvedOptions {
  const defaults = { resync: 60_000, rejoinGrace: REJOIN_GRACE }
  const { resync, rejoinGrace } = withDefaults(given, defaults, 'the options of membership')
  return {
    resync: checkMilliseconds(resync, 0, 'the option resync'),
    rejoinGrace: checkMilliseconds(rejoinGrace, 0, 'the option rejoinGrace'),
  }
}

/** The parts of a client that `membership()` needs. */
export interface MembershipParts {
  readonly run: Run
  readonly ownStreams: OwnStreams
  readonly known: KnownMembers
  readonly status$: Observable<ClientStatus>
  readonly clock: Clock
}

/** The pause between two readings of the list, however many events arrive, in ms. */
const PAUSE = 50
/** The upper limit of `resync` if there are several members, in ms. */
const CLUSTER_RESYNC = 5_000
/** How often the list is read in place of member events, in ms. A long list is read less often. */
const POLL_INTERVAL = 1_000
const POLL_INTERVAL_PER_MEMBER = 0.5
/** How long a first subscriber waits for an agent that is frozen or out of reach, in ms. */
const WAIT_FOR_AGENT = 1_000

/**
 * Emits the agent's list as a map by name, then a new map after each change. It reads the whole list after each event,
 * because the status inside an event can be wrong. It also reads the list now and then without an event, because some
 * changes cause no event. Both were seen with Serf 0.9.4 and 0.10.2.
 */
export function membershipOf(
  { run, ownStreams, known, status$, clock }: MembershipParts,
  { resync, rejoinGrace }: ResolvedOptions,
): Observable<Members> {
  const list$ = run(membersCall()).pipe(retry({ delay: afterTimeoutOrLoss }))
  const size = (): number => known.current(rejoinGrace)?.size ?? 0
  const poll$ = defer(() => {
    const interval = Math.max(POLL_INTERVAL, size() * POLL_INTERVAL_PER_MEMBER)
    return after$(Math.min(interval, CLUSTER_RESYNC), clock)
  }).pipe(take(1), repeat())
  // On each connection, the list is first read right after the stream is opened, so that no change is missed.
  const mayHaveChanged$ = ownStreams.of(MEMBER_EVENT_TYPES, (events$) => merge(events$ ?? poll$, of('now')))
  /** Emits when the last known members are better than waiting. */
  const noAnswer$ = merge(
    status$.pipe(filter((status) => status === 'reconnecting')),
    timeout$(WAIT_FOR_AGENT, clock),
  )
  const resync$ = defer(() => {
    // An agent without a cluster reports every change with an event, so `CLUSTER_RESYNC` does not apply.
    const limit = size() > 1 ? CLUSTER_RESYNC : Infinity
    return resync === 0 ? NEVER : after$(Math.min(resync, limit), clock)
  })
  const graceEnd$ = defer(() => after$(Math.max(0, known.graceLeft(rejoinGrace)), clock))

  return defer(() => {
    /** Whether the list may have changed since it was last requested. */
    const outdated = new BehaviorSubject(false)
    let wasReadInGrace = false
    let stopFollowing: (() => void) | undefined
    const updated$ = defer(() =>
      merge(outdated.pipe(filter(Boolean)), resync$, wasReadInGrace ? graceEnd$ : NEVER),
    ).pipe(
      take(1),
      tap(() => outdated.next(false)),
      switchMap(() => list$),
      tap((listed) => {
        wasReadInGrace = known.graceLeft(rejoinGrace) > 0
        stopFollowing ??= known.follow()
        known.update(listed)
      }),
      repeat({ delay: () => after$(PAUSE, clock) }),
    )
    const ended$ = mayHaveChanged$.pipe(
      tap(() => outdated.next(true)),
      ignoreElements(),
      endWith(undefined),
    )
    return merge(updated$, noAnswer$).pipe(
      map(() => known.publish(rejoinGrace)),
      filter((members) => members !== undefined),
      distinctUntilChanged(sameObjects),
      takeUntil(ended$),
      finalize(() => stopFollowing?.()),
    )
  })
}

/** Reads the list again after each timeout or loss. When the client gives up, its streams fail and end this. */
function afterTimeoutOrLoss(error: unknown): Observable<unknown> {
  const isTemporary = error instanceof TimeoutError || error instanceof ConnectionError
  return isTemporary ? of('again') : throwError(() => error)
}
