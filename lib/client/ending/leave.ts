import { type Observable, share, tap } from 'rxjs'
import { inSubscriberContext } from '../../support/async-context'
import { SerfError } from '../../errors'
import { leaveCall } from '../../protocol/calls/agent'
import type { Dispatcher } from '../running/dispatcher'

/**
 * See `Client.leave`. An agent that has received the command exits even if it answers with an error, so the client ends
 * in both cases. Source: agent/ipc.go, `handleLeave`.
 */
export function sharedLeave(dispatcher: Dispatcher): Observable<void> {
  const end = (): void => dispatcher.close('leave()')
  const onError = (error: unknown): void => {
    if (!(error instanceof SerfError && error.notSent)) end()
  }
  return inSubscriberContext(dispatcher.run(leaveCall()).pipe(tap({ next: end, error: onError }), share()))
}
