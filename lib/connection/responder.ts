import { defer, tap } from 'rxjs'
import { isTooLarge } from '../errors'
import type { QueryEvent } from '../events/event'
import type { Responder, Run } from '../protocol/call'
import { respondCall } from '../protocol/calls/queries'

/**
 * - `closed`: the query takes no further answer, because it has one, is past its deadline or has lost its connection.
 * - `declined`: a subscriber has finished with the query, and will send nothing more.
 * - `open`: an answer may still follow. This one was too large or was cancelled, or `parse` has passed the query on.
 */
type AnswerOutcome = 'closed' | 'declined' | 'open'

/** Called when an answer to a query begins. Returns a function to call at its end. */
export type BeginAnswer = (query: QueryEvent) => (outcome: AnswerOutcome) => void

/** Answers the queries of a connection, and reports each answer to `beginAnswer`. */
export function responderOf(run: Run, beginAnswer: BeginAnswer = () => () => undefined): Responder {
  return {
    respond(query, payload) {
      const answer$ = run(respondCall(query.id, payload))
      return defer(() => {
        const end = beginAnswer(query)
        let outcome: AnswerOutcome = 'open'
        return answer$.pipe(
          tap({
            next: () => (outcome = 'closed'),
            error: (error: unknown) => (outcome = isTooLarge(error) ? 'open' : 'closed'),
            finalize: () => end(outcome),
          }),
        )
      })
    },
    hold(query) {
      const end = beginAnswer(query)
      return (passedOn = false) => end(passedOn ? 'open' : 'declined')
    },
  }
}
