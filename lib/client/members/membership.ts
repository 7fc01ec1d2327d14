import {
  BehaviorSubject,
  concat,
  defer,
  distinctUntilChanged,
  endWith,
  filter,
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
import { checkMilliseconds, withDefaults } from '../../support/arguments'
import { after$, type Clock } from '../../support/clock'
import { ConnectionError, TimeoutError } from '../../errors'
import { MEMBER_EVENT_TYPES } from '../../events/event'
import { type Member, sameMember } from '../../members/member'
import { sameObjects } from '../../members/filter-members'
import { streamCall } from '../../protocol/calls/events'
import { membersCall } from '../../protocol/calls/members'
import type { Dispatcher } from '../running/dispatcher'

/** When `membership` reads the agent's list, and how it treats a restarted agent. */
export interface MembershipOptions {
  /**
   * Milliseconds after which the list is read again if no event has arrived. Default: 60,000. If there are several
   * members, a value above 5,000 counts as 5,000. With 0, the list is only read after events and reconnects.
   */
  resync?: number | undefined
  /**
   * Milliseconds that an alive member stays in the map after a reconnect although the agent does not list it. An agent
   * that has just restarted lists only itself until it has rejoined its cluster. Default: 10,000. With 0, such a member
   * is removed at once.
   */
  rejoinGrace?: number | undefined
}

type ResolvedOptions = Readonly<Record<keyof MembershipOptions, number>>

export function resolveMembershipOptions(given: MembershipOptions): ResolvedOptions {
  const defaults = { resync: 60_000, rejoinGrace: 10_000 }
  const { resync, rejoinGrace } = withDefaults(given, defaults, 'the options of membership')
  return {
    resync: checkMilliseconds(resync, 0, 'the option resync'),
    rejoinGrace: checkMilliseconds(rejoinGrace, 0, 'the option rejoinGrace'),
  }
}

export type Members = ReadonlyMap<string, Member>

/** The pause between two readings of the list, however many events arrive, in ms. */
const PAUSE = 50
/** The upper limit of `resync` if there are several members, in ms. */
const CLUSTER_RESYNC = 5_000

/**
 * Emits the agent's list as a map by name, then a new map after each change. It reads the whole list after each event,
 * because the status inside an event can be wrong. It also reads the list now and then without an event, because some
 * changes cause no event. Both were seen with Serf 0.9.4 and 0.10.2.
 */
export function membershipOf(
  dispatcher: Dispatcher,
  reconnected$: Observable<unknown>,
  { resync, rejoinGrace }: ResolvedOptions,
  clock: Clock,
): Observable<Members> {
  const list$ = dispatcher.run(membersCall()).pipe(retry({ delay: afterTimeoutOrLoss }))
  const events$ = dispatcher.run(streamCall(MEMBER_EVENT_TYPES))
  return defer(() => {
    let members: Members = new Map()
    /** Whether the list may have changed since it was last requested. */
    const outdated = new BehaviorSubject(true)
    /** Whether the agent may have restarted without having rejoined its cluster yet. */
    let rejoining = false

    const rejoining$ = reconnected$.pipe(
      switchMap(() => concat(of(true), after$(rejoinGrace, clock).pipe(map(() => false)))),
      tap((value) => {
        rejoining = value
        outdated.next(true)
      }),
    )
    const resync$ = defer(() => {
      if (resync === 0) return NEVER
      // An agent without a cluster reports every change with an event, so `CLUSTER_RESYNC` does not apply.
      return after$(members.size > 1 ? Math.min(resync, CLUSTER_RESYNC) : resync, clock)
    })
    const members$ = merge(outdated.pipe(filter(Boolean)), resync$).pipe(
      take(1),
      tap(() => outdated.next(false)),
      switchMap(() => list$),
      map((listed) => (members = nextMembers(members, listed, rejoining))),
      repeat({ delay: () => after$(PAUSE, clock) }),
      distinctUntilChanged(sameObjects),
    )
    const ended$ = events$.pipe(
      tap(() => outdated.next(true)),
      ignoreElements(),
      endWith(undefined),
    )
    // `takeUntil` subscribes to the events before the list is read, so no change is missed.
    return merge(members$, rejoining$.pipe(ignoreElements())).pipe(takeUntil(ended$))
  })
}

/** Reads the list again after each timeout or loss. When the client gives up, `events$` errors, which ends this. */
function afterTimeoutOrLoss(error: unknown): Observable<unknown> {
  const isTemporary = error instanceof TimeoutError || error instanceof ConnectionError
  return isTemporary ? of('again') : throwError(() => error)
}

/**
 * Returns the listed members. While the agent rejoins its cluster, alive members stay even if they are not listed. Each
 * member keeps its place in the map, because an agent lists its members in a different order each time. A member that
 * has not changed stays the same object.
 */
function nextMembers(known: Members, listed: readonly Member[], rejoining: boolean): Members {
  const names = new Set(listed.map(({ name }) => name))
  const members = new Map(
    [...known].filter(([name, { status }]) => names.has(name) || (rejoining && status === 'alive')),
  )
  for (const member of listed) {
    const before = members.get(member.name)
    if (!before || !sameMember(before, member)) members.set(member.name, member)
  }
  return members
}
