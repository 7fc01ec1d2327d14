import type { Clock, Timer } from '../support/clock'
import { nextTurn } from '../support/next-turn'
import { startTimeout } from '../support/timeout'

/** All requests of a connection share one timer, because nearly all of them are answered in time. */
export class Timeouts {
  private timer: Pick<Timer, 'cancel'> | undefined
  private firesAt = Infinity

  /** @param expire Ends the requests whose deadline has come, and returns the earliest deadline of the others. */
  constructor(
    private readonly clock: Clock,
    private readonly expire: (now: number) => number,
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
    // A reply that has come in time may still be unread. Node reads it before the next turn.
    this.timer = startTimeout(delay, this.clock, () => nextTurn(() => this.onTimer()))
  }

  private onTimer(): void {
    this.firesAt = Infinity
    const earliest = this.expire(this.clock.now())
    this.fireBy(earliest, Math.max(0, earliest - this.clock.now()))
  }
}
