import {
  bufferTime,
  catchError,
  concatMap,
  EMPTY,
  exhaustMap,
  filter,
  finalize,
  map,
  merge,
  type Observable,
  tap,
  timer,
} from 'rxjs'
import { createClient } from 'serfx'
import type { Cluster } from './cluster'
import { startedIn } from './log'

/** The connection counts as lost after twice as much silence, in ms. */
const HEARTBEAT = 2_000
/** Events and log lines are collected for this long, in ms. */
const COLLECT = 100

/** Reads everything from one agent. Errors when the connection is lost, or cannot be made. */
export function readAgent(address: string, authKey: string, cluster: Cluster): Observable<unknown> {
  const { close, gaps$, listKeys, membership, monitor, nearest, stats, stream } = createClient({
    host: address,
    authKey,
    reconnect: false,
    heartbeat: HEARTBEAT,
    watchDrops: true,
  })
  cluster.setConnecting()
  // An agent first sends the log lines that it has kept, and the page may have them from an earlier connection.
  const known = new Set(cluster.state.log.map(({ line }) => line))
  return merge(
    every(2_000, stats).pipe(tap((answer) => cluster.setStats(address, answer))),
    membership({ rejoinGrace: 0 }).pipe(map((members, index) => cluster.setMembers(members, index === 0))),
    stream(['user', 'query']).pipe(
      bufferTime(COLLECT),
      filter((events) => events.length > 0),
      concatMap((events) =>
        stats().pipe(tap(({ serf }) => cluster.addStreamEvents(events, Number(serf.event_time)))),
      ),
    ),
    gaps$.pipe(
      tap(({ reason, at }) => cluster.addEvents([{ at: at.getTime(), type: 'gap', names: [reason] }])),
    ),
    monitor('trace').pipe(
      bufferTime(COLLECT),
      filter((lines) => lines.length > 0),
      map((lines, index) => {
        if (index === 0) cluster.setDetails({ started: startedIn(lines) })
        cluster.addLogLines(lines.filter((line) => !known.has(line)))
      }),
    ),
    every(30_000, nearest).pipe(tap((neighbours) => cluster.setRoundTrips(neighbours))),
    stats().pipe(
      filter(({ serf }) => serf.encrypted === 'true'),
      exhaustMap(() => every(300_000, () => listKeys().pipe(catchError(() => EMPTY)))),
      tap(({ keys }) => cluster.setDetails({ keys: Object.keys(keys).length })),
    ),
  ).pipe(finalize(close))
}

export const every = <T>(ms: number, read: () => Observable<T>): Observable<T> =>
  timer(0, ms).pipe(exhaustMap(() => read()))
