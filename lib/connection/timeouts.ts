import { nextTurn } from '../support/next-turn'
import type { Clock, Timer } from '../support/clock'

/** Something that ends at its deadline. */
export interface Expiring {
  /** A time of the clock; `Infinity` is no limit. */
  readonly deadline: number
  expire(): void
}

/** All requests of a connection share one timer, because nearly all of them are answered in time. */
export class Timeouts {
  private timer: Timer | undefined
  private firesAt = Infinity

  /** @param pending Returns the requests that have not ended. */
  constructor(
    private readonly clock: Clock,
    private readonly pending: () => Iterable<Expiring>,
  ) {}

  /** Returns the deadline for a timeout in ms; 0 is no limit. */
  start(timeout: number): number {
    if (timeout === 0) return Infinity
    const deadline = this.clock.now() + timeout
    this.fireBy(deadline, timeout)
    return deadline
  }

  stop(): void {
    this.timer?.cancel()
  }

  private fireBy(deadline: number, delay: number): void {
    if (deadline >= this.firesAt) return
    this.timer?.cancel()
    this.setTimer(deadline, delay)
  }

  private setTimer(firesAt: number, delay: number): void {
    this.firesAt = firesAt
    // If the process was busy, replies that came in time may still be unread. They are read before the next turn.
    this.timer = this.clock.after(delay, () => nextTurn(() => this.expirePending()))
  }

  private expirePending(): void {
    this.firesAt = Infinity
    const now = this.clock.now()
    for (const request of this.pending()) if (request.deadline <= now) request.expire()
    // `expire` may have ended other requests too, so the list is read again.
    let earliest = Infinity
    for (const { deadline } of this.pending()) earliest = Math.min(earliest, deadline)
    this.fireBy(earliest, Math.max(0, earliest - this.clock.now()))
  }
}
