import type { Duplex } from 'node:stream'
import { nextTurn } from '../support/next-turn'
import { writeAtExit } from '../support/unsent/exit-hook'
import { encodeAll, type WireValue } from '../protocol/writer'

/** A request that has not been written yet. */
export interface Unwritten {
  /** Whether the request has ended or was cancelled, so that it must not be written. */
  readonly closed: boolean
  /** Adds the header and the body of the request. */
  write(messages: WireValue[]): void
}

/**
 * Writes all requests of one turn of the event loop together, because each write is slow, however few bytes it has.
 * Requests wait here until the socket is open. If it is, they are also written when the process exits.
 */
export class WriteQueue {
  private waiting: Unwritten[] = []
  private socket: Duplex | undefined

  /** @param mayHaveEnded Whether the socket may have ended without Node having noticed it yet. */
  constructor(private readonly mayHaveEnded: () => boolean) {}

  add(request: Unwritten): void {
    if (this.socket && this.waiting.length === 0) {
      nextTurn(this.flushAfterReading)
      writeAtExit().add(this.flush)
    }
    this.waiting.push(request)
  }

  open(socket: Duplex): void {
    this.socket = socket
    this.flush()
  }

  /** Writes these requests at once. Those in the queue go on waiting. */
  write(requests: readonly Unwritten[]): void {
    const messages: WireValue[] = []
    for (const request of requests) if (!request.closed) request.write(messages)
    if (messages.length > 0 && this.socket?.writable) this.socket.write(encodeAll(messages))
  }

  /**
   * A program may have restarted its agent with `execSync`. Node can begin the next turn without reading the sockets,
   * and a request that is written to a dead socket cannot be sent again.
   */
  private readonly flushAfterReading = (): void => (this.mayHaveEnded() ? nextTurn(this.flush) : this.flush())

  private readonly flush = (): void => {
    writeAtExit().delete(this.flush)
    const requests = this.waiting
    this.waiting = []
    this.write(requests)
  }
}
