// A timeout for each command cannot tell whether an agent is down. Before Serf 0.11.0, events, `stats` and `members`
// wait while the agent prunes a live member, and ending a stream then can crash it. So these checks watch the bytes.
// Source: serf/serf.go, `handlePrune`, and agent/event_handler.go, `HandleEvent`.
import { createConnection } from 'node:net'
import {
  elementAt,
  first,
  interval,
  map,
  merge,
  type Observable,
  skipUntil,
  Subject,
  switchMap,
  tap,
  timeInterval,
  timer,
} from 'rxjs'
import { type ConnectionOptions, TimeoutError } from 'serfx'

/** After this many seconds without a byte on any connection, the agent counts as down. */
const SILENT_SECONDS = 4
/** How long a reply may wait behind other data, in ms. */
const MAX_BACKLOG = 10_000
/** For how long that limit is lifted after a prune, in ms. The events that were held back then come all at once. */
const CATCH_UP = 60_000
/** As in lib/connection/socket.ts. By default, Node tries each address of a host name for only 500 ms. */
const SOCKET_OPTIONS = { noDelay: true, autoSelectFamilyAttemptTimeout: 1_500 }

export interface WatchedSocket {
  /** For serfx's `socket` option. */
  socket: ConnectionOptions['socket']
  /** Emits whenever bytes arrive. */
  read$: Observable<void>
}

export function watchedSocket(): WatchedSocket {
  const read$ = new Subject<void>()
  return {
    socket: (address) => createConnection({ ...address, ...SOCKET_OPTIONS }).on('data', () => read$.next()),
    read$,
  }
}

/**
 * Errors when all these sockets have been silent for `SILENT_SECONDS`. The count starts at the first read. One silent
 * socket proves nothing: during a prune only the log arrives, and in a tunnel with one queue, it waits behind a burst.
 */
export const failOnSilence = (...sockets: WatchedSocket[]): Observable<never> =>
  merge(...sockets.map(({ read$ }) => read$)).pipe(
    // Unlike one long timer, this lets Node read what has arrived while the process was suspended.
    switchMap(() => interval(1_000).pipe(elementAt(SILENT_SECONDS - 1))),
    map(() => {
      throw new TimeoutError(`the agent has sent nothing for ${SILENT_SECONDS} s`)
    }),
  )

/**
 * Returns an Observable to race against each reply. It errors if the reply is stuck behind other data: when a slow link
 * cannot keep up with the events, only a new connection skips them. The page would otherwise be minutes behind.
 */
export function backlogCheck({ read$ }: WatchedSocket): Observable<never> {
  let catchUpEnd = 0
  return read$.pipe(
    timeInterval(),
    tap(({ interval: silence }) => {
      // The log must have kept arriving, as during a prune, or `failOnSilence` would have ended the connection.
      if (silence >= SILENT_SECONDS * 1_000) catchUpEnd = performance.now() + CATCH_UP
    }),
    skipUntil(timer(MAX_BACKLOG)),
    first(() => performance.now() > catchUpEnd),
    map(() => {
      throw new TimeoutError(`a reply has waited behind other data for ${MAX_BACKLOG} ms`)
    }),
  )
}
