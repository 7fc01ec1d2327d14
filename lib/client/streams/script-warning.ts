import {
  catchError,
  debounce,
  EMPTY,
  filter,
  map,
  type Observable,
  Subscription,
  switchMap,
  take,
} from 'rxjs'
import { NO_EVENTS } from '../../protocol/calls/events'
import { shown } from '../../support/shown'
import { warnOnce } from '../../support/warning'
import type { ClientStatus } from '../status'
import { type AgentScripts, scriptFor } from './agent-scripts'

/**
 * Warns if the agent has a script for an event of a stream. An error would end the program, and with it the stream,
 * which is just what crashes the agent. A restart can add a script, so each connection is checked until one is found.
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
      map((known = {}) => scriptFor(known, filters.split(','))),
      filter((script) => script !== undefined),
      take(1),
    )
    .subscribe((script) => warnOnce(besideScript(script)))
}

const besideScript = (script: string): string =>
  `the agent has a script for ${shown(script)}, and Serf can crash if a stream ends while a script handles one of ` +
  'its events. Give the script and the stream different events, and restart the agent.'
