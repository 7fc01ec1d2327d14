import type { Clock, Timer } from '../support/clock'
import { nextTurn } from '../support/next-turn'
import { startTimer } from '../support/timeout'

/** What `Timeouts` needs from a request. */
export interface TimedRequest {
  /** `Infinity` if the shared timer does not watch the request. */
  deadline: number
  readonly answered: boolean
}

/** A block during the extension of the shared timer. Any further blocks in that time count as a part of it. */
interface SecondBlock {
  /** Requests with an earlier deadline were overdue before the block, so they have had their extension. */
  readonly from: number
  /** The other overdue requests are extended until this time. */
  extendedUntil: number
}

/**
 * All requests of a connection share one timer, because nearly all of them are answered in time. If that timer is late,
 * the process was blocked. The timer is then extended, and no request expires meanwhile. A second block can use up that
 * extension, so a request whose deadline passes in the second block gets its own, with a separate timer.
 */
export class Timeouts<R extends TimedRequest = TimedRequest> {
  private timer: Timer | undefined
  private firesAt = Infinity
  private extendedUntil: number | undefined
  private secondBlock: SecondBlock | undefined
  private readonly separateTimers = new Set<Timer>()

  /** @param pending Returns the requests that have not ended. */
  constructor(
    private readonly clock: Clock,
    private readonly pending: () => readonly R[],
    private readonly expire: (requests: readonly R[]) => void,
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
    for (const timer of this.separateTimers) timer.cancel()
  }

  private fireBy(deadline: number, delay = Math.max(0, deadline - this.clock.now())): void {
    if (deadline >= this.firesAt) return
    this.timer?.cancel()
    this.firesAt = deadline
    this.timer = startTimer(delay, this.clock, (extension) => this.onTimer(extension))
  }

  private onTimer(extension: number): void {
    const now = this.clock.now()
    if (extension > 0) this.onBlock(now + extension)
    const reached = Math.max(now, this.firesAt) // Node can fire a timer a little early.
    if (this.extendedUntil !== undefined && reached < this.extendedUntil) {
      // The timer goes on firing at each deadline, because only a late timer shows a second block.
      this.firesAt = Infinity
      this.fireBy(Math.min(this.earliestAfter(reached), this.extendedUntil))
    } else {
      // A reply that has come in time may still be unread. Node reads it before the next turn.
      nextTurn(() => this.endOverdue(now))
    }
  }

  private onBlock(extendedUntil: number): void {
    if (this.extendedUntil === undefined) this.extendedUntil = extendedUntil
    else if (!this.secondBlock) this.secondBlock = { from: this.firesAt, extendedUntil }
    else this.secondBlock.extendedUntil = Math.max(this.secondBlock.extendedUntil, extendedUntil)
  }

  /** @param firedAt When the timer fired. The socket has been read since, but a block may have followed that read. */
  private endOverdue(firedAt: number): void {
    const { from = Infinity, extendedUntil = firedAt } = this.secondBlock ?? {}
    this.extendedUntil = this.secondBlock = undefined
    this.firesAt = Infinity
    const now = this.clock.now()
    const toExtend: R[] = []
    const unread: R[] = []
    const expired: R[] = []
    for (const request of this.pending().filter(({ deadline }) => deadline <= now)) {
      const { answered, deadline } = request
      // If the deadline of an accepted query passed after the timer fired, its answers may still be unread.
      if (answered && deadline > firedAt) unread.push(request)
      else if (!answered && deadline >= from && extendedUntil > firedAt) toExtend.push(request)
      else expired.push(request)
      request.deadline = Infinity
    }
    if (toExtend.length > 0) this.extendSeparately(toExtend, extendedUntil - firedAt)
    if (unread.length > 0) nextTurn(() => this.expire(unread))
    this.expire(expired)
    // A subscriber may have ended or started requests meanwhile, so the list is read again.
    this.fireBy(this.earliestAfter(-Infinity))
  }

  /** The shared timer must stay free, so that it can be extended for the next requests. */
  private extendSeparately(requests: readonly R[], delay: number): void {
    const timer = this.clock.after(delay, () => {
      this.separateTimers.delete(timer)
      nextTurn(() => this.expire(requests.filter(({ answered }) => !answered)))
    })
    this.separateTimers.add(timer)
  }

  private earliestAfter(time: number): number {
    return this.pending().reduce(
      (earliest, { deadline }) => (deadline > time ? Math.min(earliest, deadline) : earliest),
      Infinity,
    )
  }
}
