import { catchError, map, Observable, takeUntil } from 'rxjs'
import type { Channel } from '../../connection/channel'
import { errorForCommand } from '../../connection/connection-errors'
import { closingAfter, openChannel } from '../../connection/open-channel'
import type { SerfError } from '../../errors'
import type { Call } from '../../protocol/call'
import { watchForSilence } from './liveness'

interface OwnConnectionSettings {
  /** Emits when the client is closed. */
  readonly closed$: Observable<SerfError>
  readonly heartbeat: number
  /** Returns how long connecting and the reply may still take together, in ms; 0 is no limit. */
  readonly timeLeft: () => number
}

/** Runs a call over a second connection to the agent of `shared`, and closes it when the call has ended. */
export function runOnOwnConnection<T>(
  call: Call<T>,
  shared: Channel,
  { closed$, heartbeat, timeLeft }: OwnConnectionSettings,
): Observable<T> {
  const { clock, options } = shared
  const interrupted$ = closed$.pipe(
    map((reason) => {
      throw reason
    }),
  )
  const timeout = Math.min(options.timeout, timeLeft() || Infinity)
  const channel$ = openChannel(options, { clock, timeout }).pipe(takeUntil(interrupted$))
  const runOn = (channel: Channel): Observable<T> =>
    new Observable((subscriber) => {
      if (call.endless) watchForSilence(channel, heartbeat)
      subscriber.add(channel.start(call, subscriber, timeLeft()))
      // The channel then fails the request, and knows whether it has been sent.
      return closed$.subscribe(() => channel.close())
    })
  return channel$.pipe(
    catchError((error: unknown) => {
      throw errorForCommand(call.command, error as SerfError, { sent: false })
    }),
    closingAfter(runOn),
  )
}
