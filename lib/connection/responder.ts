import { defer, tap } from 'rxjs'
import { isTooLarge } from '../errors'
import type { QueryEvent } from '../events/event'
import type { Responder, Run } from '../protocol/call'
import { respondCall } from '../protocol/calls/queries'

/**
 * - `closed`: the query takes no further answer, because it has one, is past its deadline or has lost its connection.
 * - `declined`: a subscriber has finished with the query, and will send nothing more.
 * - `failed`: this answer was too large or was cancelled, and another one may follow.
 */
type AnswerOutcome = 'closed' | 'declined' | 'failed'

/** Called when an answer to a query begins. Returns a function to call at its end. */
export type BeginAnswer = (query: QueryEvent) => (outcome: AnswerOutcome) => void

/** Answers the queries of a connection, and reports each answer to `beginAnswer`. */
export function responderOf(run: Run, beginAnswer: BeginAnswer = () => () => undefined): Responder {
  return {
    respond(query, payload) {
      const answer$ = run(respondCall(query.id, payload))
      return defer(() => {
        const end = beginAnswer(query)
        let outcome: AnswerOutcome = 'failed'
        return answer$.pipe(
          tap({
            next: () => (outcome = 'closed'),
            error: (error: unknown) => (outcome = isTooLarge(error) ? 'failed' : 'closed'),
            finalize: () => end(outcome),
          }),
        )
      })
    },
    hold(query) {
      const end = beginAnswer(query)
      return () => end('declined')
    },
  }
}
