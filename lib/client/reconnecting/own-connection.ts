import { catchError, type Observable, takeLast, takeUntil } from 'rxjs'
import type { Channel } from '../../connection/channel'
import type { Clock } from '../../support/clock'
import { errorForCommand } from '../../connection/connection-errors'
import { closingAfter, openChannel } from '../../connection/open-channel'
import type { SerfError } from '../../errors'
import type { Call } from '../../protocol/call'
import type { SharedConnection } from './shared-connection'

/**
 * Runs a call over a second connection to the agent, and closes that connection when the call has ended.
 * @param timeLeft Returns how long connecting and the reply may still take together, in ms; 0 is no limit.
 */
export function runOnOwnConnection<T>(
  call: Call<T>,
  { options }: Channel,
  shared: SharedConnection,
  clock: Clock,
  timeLeft: () => number,
): Observable<T> {
  const values$ = openChannel(options, {
    clock,
    timeout: Math.min(options.timeout, timeLeft() || Infinity),
  }).pipe(
    catchError((error: unknown) => {
      throw errorForCommand(call.command, error as SerfError, { sent: false })
    }),
    closingAfter((channel) => {
      if (call.endless) shared.watchForSilence(channel)
      return channel.run(call, timeLeft())
    }),
    takeUntil(shared.closed$),
  )
  // `closed$` errors when the client is closed. A subscriber may close the client when it gets the reply. With
  // `takeLast`, the call has ended by then, so the subscriber does not get this error.
  return call.endless ? values$ : values$.pipe(takeLast(1))
}
