import { defer, tap } from 'rxjs'
import { isTooLarge } from '../errors'
import type { QueryEvent } from '../events/event'
import type { Responder, Run } from '../protocol/call'
import { respondCall } from '../protocol/calls/queries'

/**
 * Called when an answer to a query begins. Returns a function to call at its end. `isFinal` says that the query takes
 * no further answer, because it has one, is past its deadline or has lost its connection.
 */
export type BeginAnswer = (query: QueryEvent) => (isFinal: boolean) => void

/** Answers the queries of a connection, and reports each answer to `beginAnswer`. */
export function responderOf(run: Run, beginAnswer: BeginAnswer = () => () => undefined): Responder {
  return {
    respond(query, payload) {
      const answer$ = run(respondCall(query.id, payload))
      return defer(() => {
        const end = beginAnswer(query)
        let isFinal = false
        return answer$.pipe(
          tap({
            next: () => (isFinal = true),
            error: (error: unknown) => (isFinal = !isTooLarge(error)),
            finalize: () => end(isFinal),
          }),
        )
      })
    },
    hold(query) {
      const end = beginAnswer(query)
      return () => end(false)
    },
  }
}
