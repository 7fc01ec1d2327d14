import {
  concatWith,
  endWith,
  ignoreElements,
  NEVER,
  type Observable,
  retry,
  switchMap,
  takeUntil,
} from 'rxjs'
import type { Run } from '../../protocol/call'
import { type EventFilter, type EventOf, NO_EVENTS, streamCall } from '../../protocol/calls/events'
import type { ClientStatus } from '../status'
import { type AgentScripts, scriptFor, type Scripts } from './agent-scripts'

/**
 * The streams that a client opens for itself. A program can be killed at any moment, which ends them. So the client
 * only streams events that have no script.
 */
export class OwnStreams {
  constructor(
    private readonly run: Run,
    private readonly status$: Observable<ClientStatus>,
    private readonly scripts: AgentScripts,
  ) {}

  /**
   * Calls `use` on each connection, and follows its result until that connection ends. Like a stream, this keeps the
   * client connected, completes when the client ends, and fails when the client gives up.
   * @param use Gets the events, or `undefined` if the agent may have a script for any of them.
   */
  of<F extends EventFilter, T>(
    filters: readonly F[],
    use: (events$: Observable<EventOf<F>> | undefined) => Observable<T>,
  ): Observable<T> {
    const { run } = this
    const onConnection = (scripts: Scripts | undefined): Observable<T> =>
      use(scripts && !scriptFor(scripts, filters) ? run(streamCall(filters)) : undefined)
    return this.status$.pipe(
      switchMap(() => this.scripts.current$.pipe(retry(), switchMap(onConnection))),
      concatWith(NEVER),
      takeUntil(run(streamCall(NO_EVENTS)).pipe(ignoreElements(), endWith(undefined))),
    )
  }
}
