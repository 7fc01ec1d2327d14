import { HTTPException } from 'hono/http-exception'
import type { ContentfulStatusCode } from 'hono/utils/http-status'
import { RpcError } from 'serfx'

/** The errors for a body that is not JSON, and for values that serfx refuses. */
const INVALID_INPUT = [SyntaxError, TypeError, RangeError]

/** Why an action has failed, in words for an operator. The messages of serfx are written for programmers. */
export function failureOf(error: unknown): { status: ContentfulStatusCode; error: string } {
  if (error instanceof HTTPException) return { status: error.status, error: error.message }
  if (INVALID_INPUT.some((type) => error instanceof type))
    return { status: 400, error: 'A value is missing or invalid, so nothing was sent.' }
  if (error instanceof RpcError) return { status: 502, error: refusalOf(error) }
  return { status: 502, error: 'The agent did not confirm it, but may have done it.' }
}

function refusalOf({ reason, message }: RpcError): string {
  const limit = /limit of (\d+) bytes/.exec(message)?.[1]
  if (reason === 'TOO_LARGE' && limit)
    return `It is too large: the limit is ${limit} bytes, including what Serf adds.`
  const answer = / answered: (?:\d+ errors? occurred: \* )?(.*)/.exec(message)?.[1]
  return answer === undefined ? 'The agent refused it.' : `The agent answered “${answer}”.`
}
