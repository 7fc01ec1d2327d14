import { switchMap, throwIfEmpty } from 'rxjs'
import { checkNonEmpty, shown, withDefaults } from '../support/arguments'
import { type ErrorReason, SerfError } from '../errors'
import type { Payload } from '../payload'
import type { Call, Steps } from '../protocol/call'
import { memberCall } from '../protocol/calls/members'
import { queryCall, type QueryResponse } from '../protocol/calls/queries'
import { SKIP } from '../protocol/frame'
import type { Answer } from './until'

/** How long `ask` waits. */
export interface AskOptions {
  /** Milliseconds until the agent stops accepting the response. Default: chosen by the agent, as for `query`. */
  timeout?: number | undefined
}

/** See `Commands.ask`. */
export function askOf(
  node: string,
  name: string,
  payload: Payload | undefined,
  options: AskOptions = {},
): Steps<QueryResponse> {
  checkNonEmpty(node, 'the node to ask')
  const what = 'the options of ask'
  const { timeout } = withDefaults(options, { timeout: undefined }, what)
  const call = queryCall(name, payload, { filterNodes: [node], requestAck: true, timeout }, what)
  return (run) =>
    run(memberCall(node)).pipe(
      switchMap((member) => {
        if (!member)
          throw failure('NO_MEMBER', `the cluster has no member with exactly the name ${shown(node)}`)
        if (member.status !== 'alive')
          throw failure(
            'NOT_ALIVE',
            `${shown(node)} was not asked, because the agent lists it as ${member.status}`,
          )
        let acked = false
        return run(firstResponse(call, () => (acked = true))).pipe(
          throwIfEmpty(() => noResponse(node, acked)),
        )
      }),
    )
}

/**
 * Makes a query complete with its first response. It skips acks while it reads them. If they were filtered out later, a
 * trace would count them as values.
 */
const firstResponse = (call: Call<Answer>, onAck: () => void): Call<QueryResponse> => ({
  ...(call as Call<QueryResponse>),
  read(reader, responder) {
    const record = call.read(reader, responder)
    if ((record as Answer).type !== 'ack') return record as QueryResponse
    onAck()
    return SKIP
  },
  isLast: () => true,
})

const failure = (code: string, message: string, reason?: ErrorReason): SerfError =>
  new SerfError(`ask: ${message}`, code, { reason })

const noResponse = (node: string, acked: boolean): SerfError =>
  acked
    ? failure(
        'NO_RESPONSE',
        `${shown(node)} received the query but did not respond in time: is a program running there that answers it?`,
        'RECEIVED',
      )
    : failure(
        'NO_RESPONSE',
        `${shown(node)} did not acknowledge the query in time. A packet may have been lost, so ask again`,
        'NOT_RECEIVED',
      )
