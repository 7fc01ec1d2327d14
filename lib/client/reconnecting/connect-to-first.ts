import { catchError, defer, type Observable } from 'rxjs'
import { addressOf } from '../../support/address'
import { codeOf } from '../../support/system-error'
import type { Channel, ChannelSettings } from '../../connection/channel'
import type { ResolvedOptions } from '../../connection/connection-options'
import { openChannel } from '../../connection/open-channel'
import type { SerfError } from '../../errors'
import { LOCAL_TIMEOUT } from '../../protocol/commands'
import { type FailedAddress, noAddressAnswers } from '../client-errors'

/**
 * Connects to the first address that answers. Each subscription begins with the address that answered last, and tries
 * each address once. Errors when all addresses have failed, or at once if the error is final.
 */
export function connectToFirst(
  connections: readonly [ResolvedOptions, ...ResolvedOptions[]],
  settings: ChannelSettings,
): Observable<Channel> {
  const { length } = connections
  const [{ timeout: total }] = connections
  // With several addresses, all attempts together must leave time for the command that waits, which has the same limit.
  // Without a limit (0), an address that never answers would keep the others from being tried.
  const timeout = length === 1 ? total : (total || LOCAL_TIMEOUT) / (length + 1)
  let current = 0
  const connect = (failed: readonly FailedAddress[]): Observable<Channel> => {
    const options = connections[current] ?? connections[0]
    return openChannel(options, { ...settings, timeout }).pipe(
      catchError((error: unknown) => {
        if (isFinal(error)) throw error
        current = (current + 1) % length
        const failures = [...failed, { address: addressOf(options.address), error: error as SerfError }]
        if (failures.length === length) throw noAddressAnswers(failures)
        return connect(failures)
      }),
    )
  }
  return defer(() => connect([]))
}

/** Whether the client must not try again: the agent rejects the RPC auth key, or Node forbids the connection. */
export function isFinal(error: unknown): boolean {
  const code = codeOf(error)
  return code === 'INVALID_AUTH_TOKEN' || code === 'ERR_ACCESS_DENIED'
}
