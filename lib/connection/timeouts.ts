import type { Clock, Timer } from '../support/clock'
import { nextTurn } from '../support/next-turn'
import { startTimer } from '../support/timeout'

/** What `Timeouts` needs from a request. */
export interface TimedRequest {
  /** `Infinity` if the shared timer does not watch the request. */
  deadline: number
  /** Whether the first frame of its reply has arrived. Queries and streams go on after that. */
  readonly answered: boolean
}

/** A block during the extension of the shared timer. Any further blocks in that time count as a part of it. */
interface SecondBlock {
  /** Requests with an earlier deadline were overdue before the block, so they have had their extension. */
  readonly firstMissedDeadline: number
  /** Requests whose deadline has passed in the block are extended until this time. */
  separateExtensionEnd: number
}

/**
 * All requests of a connection share one timer, because nearly all of them are answered in time. If that timer is late,
 * the process was blocked. The timer is then extended, and ends no request meanwhile. A second block can use up that
 * extension, so a request whose deadline passes in the second block can get its own, with a separate timer.
 * See docs/internals/architecture.md, "Timeouts and blocks".
 */
export class Timeouts<R extends TimedRequest = TimedRequest> {
  private sharedTimer: Timer | undefined
  /** When the shared timer is due. It stays set while `endOverdue` is queued, so that no request restarts it. */
  private dueAt = Infinity
  /** Set while the shared timer is extended. */
  private sharedExtensionEnd: number | undefined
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
    this.sharedTimer?.cancel()
    for (const timer of this.separateTimers) timer.cancel()
  }

  /** Makes the shared timer fire at this deadline, unless it is due earlier. */
  private fireBy(deadline: number, delay = Math.max(0, deadline - this.clock.now())): void {
    if (deadline >= this.dueAt) return
    this.sharedTimer?.cancel()
    this.dueAt = deadline
    this.sharedTimer = startTimer(delay, this.clock, (extension) => this.onTimer(extension))
  }

  /** @param extension In ms. It is 0 if the timer is on time. */
  private onTimer(extension: number): void {
    const firedAt = this.clock.now()
    if (extension > 0) this.recordBlock(firedAt + extension)
    const reached = Math.max(firedAt, this.dueAt) // Node can fire a timer a little early.
    if (this.sharedExtensionEnd !== undefined && reached < this.sharedExtensionEnd) {
      // The timer goes on firing at each deadline, because only a late timer shows a second block.
      this.dueAt = Infinity
      this.fireBy(Math.min(this.firstDeadlineAfter(reached), this.sharedExtensionEnd))
    } else {
      // A reply that has come in time may still be unread. Node reads it before the next turn.
      nextTurn(() => this.endOverdue(firedAt))
    }
  }

  /** @param end When an extension for this block would end. */
  private recordBlock(end: number): void {
    const { secondBlock } = this
    if (this.sharedExtensionEnd === undefined) this.sharedExtensionEnd = end
    else if (!secondBlock) this.secondBlock = { firstMissedDeadline: this.dueAt, separateExtensionEnd: end }
    else secondBlock.separateExtensionEnd = Math.max(secondBlock.separateExtensionEnd, end)
  }

  /** @param firedAt When the timer fired. The socket has been read since, but a block may have followed that read. */
  private endOverdue(firedAt: number): void {
    const { secondBlock } = this
    this.resetSharedTimer()
    const now = this.clock.now()
    const overdue = this.pending().filter(({ deadline }) => deadline <= now)
    const { toExtend, toReadFirst, toExpire } = groupOverdue(overdue, firedAt, secondBlock)
    for (const request of overdue) request.deadline = Infinity

    if (secondBlock && toExtend.length > 0)
      this.extendSeparately(toExtend, secondBlock.separateExtensionEnd - firedAt)
    if (toReadFirst.length > 0) nextTurn(() => this.expire(toReadFirst))
    this.expire(toExpire)
    // A subscriber may have ended or started requests meanwhile, so the list is read again.
    this.fireBy(this.firstDeadlineAfter(-Infinity))
  }

  private resetSharedTimer(): void {
    this.dueAt = Infinity
    this.sharedExtensionEnd = undefined
    this.secondBlock = undefined
  }

  /** The shared timer must stay free, so that it can be extended for the next requests. */
  private extendSeparately(requests: readonly R[], delay: number): void {
    const timer = this.clock.after(delay, () => {
      this.separateTimers.delete(timer)
      nextTurn(() => this.expire(requests.filter(({ answered }) => !answered)))
    })
    this.separateTimers.add(timer)
  }

  private firstDeadlineAfter(time: number): number {
    return this.pending().reduce(
      (earliest, { deadline }) => (deadline > time ? Math.min(earliest, deadline) : earliest),
      Infinity,
    )
  }
}

function groupOverdue<R extends TimedRequest>(
  overdue: readonly R[],
  firedAt: number,
  secondBlock: SecondBlock | undefined,
): { toExtend: R[]; toReadFirst: R[]; toExpire: R[] } {
  const toExtend: R[] = []
  const toReadFirst: R[] = []
  const toExpire: R[] = []
  for (const request of overdue) {
    if (mayHaveUnreadResponses(request, firedAt)) toReadFirst.push(request)
    else if (secondBlock && needsSeparateExtension(request, firedAt, secondBlock)) toExtend.push(request)
    else toExpire.push(request)
  }
  return { toExtend, toReadFirst, toExpire }
}

/** For an overdue request. Only a query has a deadline after its first frame. It then completes without an error. */
const isAcceptedQuery = (request: TimedRequest): boolean => request.answered

/** If the deadline passed after the timer fired, the socket may not have been read since. */
const mayHaveUnreadResponses = (request: TimedRequest, firedAt: number): boolean =>
  isAcceptedQuery(request) && request.deadline > firedAt

/** An accepted query needs no more time, because the agent keeps running it while this process is blocked. */
const needsSeparateExtension = (request: TimedRequest, firedAt: number, block: SecondBlock): boolean =>
  !isAcceptedQuery(request) &&
  request.deadline >= block.firstMissedDeadline &&
  block.separateExtensionEnd > firedAt
