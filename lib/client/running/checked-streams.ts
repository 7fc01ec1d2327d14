import { catchError, debounce, EMPTY, Observable, type Subscription, switchMap, take } from 'rxjs'
import type { Call, Run } from '../../protocol/call'
import { shown } from '../../support/arguments'
import { warnOnce } from '../../support/warning'
import type { ClientStatus } from '../status'
import { type AgentScripts, scriptFor } from './agent-scripts'

/**
 * The streams of a program, with a warning if the agent has a script for one of their events. An error would end the
 * program, and with it the stream, which is just what crashes the agent.
 */
export class CheckedStreams {
  /** One check for each filter. A shared Observable would take quadratic time to lose thousands of subscribers. */
  private readonly checks = new Map<string, { readonly subscription: Subscription; subscribers: number }>()

  constructor(
    private readonly run: Run,
    private readonly status$: Observable<ClientStatus>,
    private readonly scripts: AgentScripts,
  ) {}

  of<T>(call: Call<T>): Observable<T> {
    const { Type: filters } = call.body as { Type: string }
    const events$ = this.run(call)
    return new Observable<T>((subscriber) => {
      events$.subscribe(subscriber)
      const check = this.checks.get(filters) ?? { subscription: this.check(filters), subscribers: 0 }
      if (check.subscribers++ === 0) this.checks.set(filters, check)
      return () => {
        if (--check.subscribers > 0) return
        this.checks.delete(filters)
        check.subscription.unsubscribe()
      }
    })
  }

  private check(filters: string): Subscription {
    return this.status$
      .pipe(
        // A prune can hold up `stats` and everything behind it, so the stream and the waiting commands go first.
        debounce(() => Promise.resolve()),
        switchMap(() => this.scripts.current$.pipe(catchError(() => EMPTY))),
        take(1),
      )
      .subscribe((scripts = {}) => {
        const script = scriptFor(scripts, filters.split(','))
        if (script !== undefined) warnOnce(besideScript(script))
      })
  }
}

const besideScript = (script: string): string =>
  `the agent has a script for ${shown(script)}, and Serf can crash if a stream ends while a script handles one of ` +
  'its events. Give the script and the stream different events, and restart the agent.'
