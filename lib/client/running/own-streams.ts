import {
  catchError,
  concatWith,
  EMPTY,
  endWith,
  ignoreElements,
  map,
  NEVER,
  type Observable,
  of,
  ReplaySubject,
  retry,
  share,
  switchMap,
  takeUntil,
  throwError,
} from 'rxjs'
import { TimeoutError } from '../../errors'
import type { Run } from '../../protocol/call'
import { type AgentStats, statsCall } from '../../protocol/calls/agent'
import { type EventFilter, type EventOf, NO_EVENTS, streamCall } from '../../protocol/calls/events'
import type { ClientStatus } from '../status'

type Scripts = AgentStats['event_handlers']

/**
 * Whether a script gets any event of these filters. The keys are `*:`, `TYPE:` and `TYPE:NAME`.
 * Source: agent/agent.go, `Stats`.
 */
export const hasScript = (scripts: Scripts, filters: readonly EventFilter[]): boolean =>
  filters.some((filter) => ['*:', `${filter.split(':')[0]}:`, filter].some((key) => key in scripts))

/**
 * The streams that a client opens for itself. An agent crashes if a stream ends while a script handles an event of that
 * stream, and a program can be killed at any moment. So the client only streams events that have no script.
 * Source: agent/agent.go, `eventLoop`, and agent/ipc_event_stream.go, `HandleEvent`.
 */
export class OwnStreams {
  /** The scripts of the connected agent. After a loss, the client may reach an agent with other scripts. */
  private scripts$: Observable<Scripts> = EMPTY

  constructor(
    private readonly run: Run,
    private readonly status$: Observable<ClientStatus>,
  ) {
    status$.subscribe((status) => (this.scripts$ = status === 'ready' ? askOnce(run) : EMPTY))
  }

  /**
   * Calls `use` on each connection, and follows its result until that connection ends. Like a stream, this keeps the
   * client connected, completes when the client ends, and fails when the client gives up.
   * @param use Gets the events, or `undefined` if the agent has a script for any of them.
   */
  of<F extends EventFilter, T>(
    filters: readonly F[],
    use: (events$: Observable<EventOf<F>> | undefined) => Observable<T>,
  ): Observable<T> {
    const { run } = this
    const onConnection = (scripts: Scripts): Observable<T> =>
      use(hasScript(scripts, filters) ? undefined : run(streamCall(filters)))
    return this.status$.pipe(
      switchMap(() => this.scripts$.pipe(switchMap(onConnection))),
      concatWith(NEVER),
      takeUntil(run(streamCall(NO_EVENTS)).pipe(ignoreElements(), endWith(undefined))),
    )
  }
}

/** An agent that does not say which scripts it has may have one for all events. */
const askOnce = (run: Run): Observable<Scripts> =>
  run(statsCall()).pipe(
    map((stats) => stats.event_handlers),
    retry({
      delay: (error: unknown) => (error instanceof TimeoutError ? of('again') : throwError(() => error)),
    }),
    catchError(() => of({ '*:': '' })),
    share({ connector: () => new ReplaySubject<Scripts>(1), resetOnComplete: false }),
  )
