import { catchError, debounce, EMPTY, type Observable, Subscription, switchMap, take } from 'rxjs'
import { NO_EVENTS } from '../../protocol/calls/events'
import { shown } from '../../support/arguments'
import { warnOnce } from '../../support/warning'
import type { ClientStatus } from '../status'
import { type AgentScripts, scriptFor } from './agent-scripts'

/**
 * Warns if the agent has a script for an event of a stream. An error would end the program, and with it the stream,
 * which is just what crashes the agent.
 * @param filters With commas between them, as the agent gets them.
 */
export function warnOfScript(
  filters: string,
  scripts: AgentScripts,
  status$: Observable<ClientStatus>,
): Subscription {
  if (filters === NO_EVENTS) return Subscription.EMPTY
  return status$
    .pipe(
      // A prune can hold up `stats` and everything behind it, so the stream and the waiting commands go first.
      debounce(() => Promise.resolve()),
      switchMap(() => scripts.current$.pipe(catchError(() => EMPTY))),
      take(1),
    )
    .subscribe((known = {}) => {
      const script = scriptFor(known, filters.split(','))
      if (script !== undefined) warnOnce(besideScript(script))
    })
}

const besideScript = (script: string): string =>
  `the agent has a script for ${shown(script)}, and Serf can crash if a stream ends while a script handles one of ` +
  'its events. Give the script and the stream different events, and restart the agent.'
