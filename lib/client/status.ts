import { queueScheduler, ReplaySubject } from 'rxjs'
import { traceConnection } from '../connection/tracing'
import type { SerfError } from '../errors'

/**
 * The status of a client's connection.
 * - `idle`: not connected, and not trying to connect.
 * - `connecting`: connecting, after being `idle`.
 * - `ready`: connected, and the handshake is done.
 * - `reconnecting`: trying again, because the connection was lost or could not be made.
 * - `closed`: ended for good by `close()`, `drain()` or `leave()`.
 */
export type ClientStatus = 'idle' | 'connecting' | 'ready' | 'reconnecting' | 'closed'

/** The status of a client. */
export class StatusMachine {
  current: ClientStatus = 'idle'
  wasEverReady = false
  /** The current status, then each transition; completes with `closed`. */
  readonly status$ = new ReplaySubject<ClientStatus>(1)

  /** @param addresses Those of the client, for traces. */
  constructor(private readonly addresses: readonly string[]) {
    this.status$.next('idle')
  }

  /** @param error Why the connection was lost or could not be made. */
  moveTo(status: ClientStatus, error?: SerfError): void {
    if (status === this.current) return
    const { addresses } = this
    traceConnection(error === undefined ? { addresses, status } : { addresses, status, error })
    this.current = status
    this.wasEverReady ||= status === 'ready'
    // A subscriber may cause the next transition. Then the scheduler first delivers this status to all subscribers.
    queueScheduler.schedule(() => {
      this.status$.next(status)
      if (status === 'closed') this.status$.complete()
    })
  }
}
