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
  scan,
  Subject,
  switchMap,
  timeInterval,
} from 'rxjs'
import { type ConnectionOptions, TimeoutError } from 'serfx'

/** After this many seconds without a byte on any connection, the agent counts as down. */
const SILENT_SECONDS = 4
/** How long a reply may wait behind other data, in ms. */
const MAX_BACKLOG = 10_000
/** A connection that is silent for this long has no backlog, in ms. This is less than the 6 s of a prune. */
const IDLE = 3_000
/** As in lib/connection/socket.ts. By default, Node tries each address of a host name for only 250 ms. */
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
 * Errors when all these sockets have been silent for `SILENT_SECONDS`, counted from their next read on. One alone
 * proves nothing: during a prune only the log arrives, and in a tunnel with one queue, the log waits behind a burst.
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
 * Errors when the socket has kept reading for `MAX_BACKLOG`; race it against a reply. If a slow link cannot keep up
 * with the events, only a new connection skips them. Otherwise the page would be minutes behind, without a warning.
 */
export const failOnBacklog = ({ read$ }: WatchedSocket): Observable<never> =>
  read$.pipe(
    timeInterval(),
    scan((busyFor, { interval: pause }) => (pause < IDLE ? busyFor + pause : 0), 0),
    first((busyFor) => busyFor > MAX_BACKLOG),
    map(() => {
      throw new TimeoutError(`a reply has waited behind other data for ${MAX_BACKLOG} ms`)
    }),
  )
