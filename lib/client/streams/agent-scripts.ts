import { AsyncSubject, catchError, EMPTY, map, type Observable, of, share, throwError } from 'rxjs'
import { TimeoutError } from '../../errors'
import type { Run } from '../../protocol/call'
import { type AgentStats, statsCall } from '../../protocol/calls/agent'
import type { ClientStatus } from '../status'

/** The keys are `*:`, `TYPE:` and `TYPE:NAME`. Source: agent/agent.go, `Stats`. */
export type Scripts = AgentStats['event_handlers']

/** The filter of a script that gets some event of these filters, if there is one. */
export const scriptFor = (scripts: Scripts, filters: readonly string[]): string | undefined =>
  Object.keys(scripts)
    .map((key) => key.replace(/^([^:]*):$/, '$1'))
    .find((script) => filters.some((filter) => includes(script, filter) || includes(filter, script)))

const includes = (wide: string, narrow: string): boolean =>
  wide === '*' || wide === narrow || wide === narrow.split(':')[0]

/**
 * The scripts of the connected agent. It crashes if a stream ends while a script handles an event of that stream.
 * Source: agent/agent.go, `eventLoop`, and agent/ipc_event_stream.go, `HandleEvent`.
 */
export class AgentScripts {
  /**
   * Emits the scripts, or `undefined` if the agent refuses to name them. All subscribers on one connection share one
   * `stats`, unless it times out. Empty while there is no connection, after which the agent may have other scripts.
   */
  current$: Observable<Scripts | undefined> = EMPTY

  constructor(run: Run, status$: Observable<ClientStatus>, draining$: Observable<void>) {
    status$.subscribe((status) => (this.current$ = status === 'ready' ? askOnce(run) : EMPTY))
    // A drain refuses a new `membership` in the next turn. With known scripts, it could read the members before that.
    draining$.subscribe(() => (this.current$ = EMPTY))
  }
}

const askOnce = (run: Run): Observable<Scripts | undefined> =>
  run(statsCall()).pipe(
    map((stats) => stats.event_handlers),
    catchError((error: unknown) => (error instanceof TimeoutError ? throwError(() => error) : of(undefined))),
    // With a ReplaySubject, `take(1)` would unsubscribe before the completion, and the reply would be forgotten.
    share({ connector: () => new AsyncSubject<Scripts | undefined>(), resetOnComplete: false }),
  )
