import { catchError, EMPTY, map, merge, type Observable, share, switchMap } from 'rxjs'
import { ping } from '../reconnecting/liveness'
import type { SharedConnection } from '../reconnecting/shared-connection'

/** A moment at which streams may have missed events. */
export interface Gap {
  /**
   * `reconnected`: events were missed while the connection was down. `dropped`: the agent dropped events because one of
   * its clients, not necessarily this one, read too slowly.
   */
  reason: 'reconnected' | 'dropped'
  at: Date
}

/**
 * Emits when streams that have subscribers may have missed events, once they receive events again.
 * @param subscribed$ Whether any stream has subscribers.
 */
export function gapsOf(
  connection: SharedConnection,
  subscribed$: Observable<boolean>,
  drops$: Observable<unknown>,
): Observable<Gap> {
  const reasons$ = merge(
    connection.reconnected$.pipe(
      switchMap(() => streamsAccepted(connection)),
      map(() => 'reconnected' as const),
      // A program's `switchMap` leaves no subscriber for an instant, which must not cancel the ping.
      share({ resetOnRefCountZero: () => Promise.resolve() }),
    ),
    drops$.pipe(map(() => 'dropped' as const)),
  )
  return subscribed$.pipe(
    switchMap((subscribed) => (subscribed ? reasons$ : EMPTY)),
    map((reason) => ({ reason, at: new Date() })),
  )
}

/**
 * Emits once the agent has accepted the streams again. An agent answers in order, and the ping is sent after the
 * streams. If the connection is lost before the answer, this emits nothing, because the next reconnect reports a gap.
 */
const streamsAccepted = ({ channel }: SharedConnection): Observable<unknown> =>
  channel ? ping(channel).pipe(catchError(() => EMPTY)) : EMPTY
