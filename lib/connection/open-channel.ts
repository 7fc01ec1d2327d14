import {
  catchError,
  concat,
  defer,
  finalize,
  last,
  map,
  type Observable,
  type ObservableInput,
  switchMap,
} from 'rxjs'
import { TimeoutError } from '../errors'
import { authCall, handshakeCall } from '../protocol/calls/agent'
import { timeUntil } from '../support/timeout'
import { Channel, type ChannelSettings } from './channel'
import { connectTimedOut, openTimedOut } from './connection-errors'
import type { ResolvedOptions } from './connection-options'

interface OpenSettings extends ChannelSettings {
  /** How long all steps may take together, in ms; 0 is no limit. Default: the option `timeout`. */
  readonly timeout?: number | undefined
}

/**
 * Connects, does the handshake, and sends the RPC auth key if there is one. Emits the channel and completes. The
 * subscriber must then close the channel. Errors of the connection do not mention a command, so that a caller can add
 * its own.
 */
export function openChannel(
  options: ResolvedOptions,
  { timeout = options.timeout, ...settings }: OpenSettings = {},
): Observable<Channel> {
  return defer(() => {
    const channel = new Channel(options, settings)
    const { clock } = channel
    const authKey = options.authKey()
    const deadline = clock.now() + timeout
    const timeLeft = (): number => (timeout === 0 ? 0 : timeUntil(deadline, clock))
    const handshake$ = channel.run(handshakeCall(), timeout)
    const auth$ = defer(() => channel.run(authCall(authKey), timeLeft()))
    let isReady = false
    return (authKey === '' ? handshake$ : concat(handshake$, auth$)).pipe(
      last(),
      map(() => {
        isReady = true
        return channel
      }),
      catchError((error: unknown) => {
        throw openError(channel, error, timeout)
      }),
      finalize(() => {
        if (!isReady) channel.close()
      }),
    )
  })
}

function openError(channel: Channel, error: unknown, timeout: number): unknown {
  if (channel.endReason) return channel.endReason
  if (!(error instanceof TimeoutError)) return error
  return channel.connected
    ? openTimedOut(channel.address, timeout)
    : connectTimedOut(channel.address, timeout)
}

/** Emits the values of `use(connection)`, and closes the connection when they end or the subscriber unsubscribes. */
export function closingAfter<C extends { close(): void }, T>(use: (connection: C) => ObservableInput<T>) {
  return switchMap((connection: C) => defer(() => use(connection)).pipe(finalize(() => connection.close())))
}
