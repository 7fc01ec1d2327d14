import {
  catchError,
  defer,
  filter,
  finalize,
  last,
  merge,
  Observable,
  of,
  repeat,
  startWith,
  Subject,
  switchAll,
  switchMap,
  take,
  takeUntil,
  tap,
  zip,
} from 'rxjs'
import { TimeoutError } from '../../errors'
import type { Call, Run } from '../../protocol/call'
import { after$, type Clock } from '../../support/clock'
import { nextTurn } from '../../support/next-turn'
import { blockedFor } from '../../support/timeout'

/** How long the last change may take, and how long each call, in ms. */
const TIMEOUT = 5_000
/** Blocks of up to this many ms in all, as for garbage collection, count towards the `TIMEOUT` like idle time. */
const SHORT_PAUSES = 250
/** In ms. Each tick is a timer that starts when the previous one fires, so a block of any length costs one tick. */
const TICK = 100
/** A tick takes at least one turn of the event loop, and a busy process needs up to four to get a reply. */
const TICKS_PER_REPLY = 5
/** `tags` opens a connection first, which takes more turns, especially with TLS and an RPC auth key. */
const TICKS_WITH_CONNECTING = 20

/**
 * Decides when `keepTags` gives up its last change. The change makes up to four calls, one after another: `stats` and
 * a query to learn which tags other programs keep, then `stats` and `tags`. That takes about 14 turns of the event
 * loop, for which a busy process can need more than 5 s.
 */
export class LastChangeTimeout {
  /** For each call, an Observable that emits if its reply is overdue. */
  private readonly calls = new Subject<Observable<unknown>>()
  private readonly callTimedOutAfterBlock = new Subject<void>()
  private blockedInEarlierTicks = 0
  private nextTickAt = Infinity

  constructor(private readonly clock: Clock) {}

  /**
   * For how many ms the process has been blocked, measured by how late the ticks are. Only valid while `expired()` is
   * subscribed, because that runs the ticks: before, it is 0, and afterwards all time counts as blocked.
   */
  get blockedTime(): number {
    return this.blockedInEarlierTicks + blockedFor(this.clock.now() - this.nextTickAt)
  }

  /** Emits when it is time to give up. Subscribe once, before the first call. */
  expired(): Observable<unknown> {
    return merge(this.timeIsUp(), this.ticksAreUsedUp(), this.replyIsOverdue(), this.callTimedOutAfterBlock)
  }

  /** Returns the `run` that the change must use, so that `expired()` learns of its calls. */
  watch(run: Run): Run {
    return (call) =>
      defer(() => {
        const ended = new Subject<void>()
        const ticks = call.ownConnection ? TICKS_WITH_CONNECTING : TICKS_PER_REPLY
        this.calls.next(this.replyLimit(ticks, call.endsAfter).pipe(takeUntil(ended)))
        return this.runOrGiveUp(run, call).pipe(finalize(() => ended.next()))
      })
  }

  /** The limit for a process with short pauses at most. It is exact, so a `drain` of 5 s that follows succeeds. */
  private timeIsUp(): Observable<unknown> {
    return after$(TIMEOUT, this.clock).pipe(filter(() => this.blockedTime <= SHORT_PAUSES))
  }

  /** The limit for a process with longer blocks: the ticks take 5 s plus the `blockedTime`. */
  private ticksAreUsedUp(): Observable<unknown> {
    return this.measuringTick().pipe(repeat(TIMEOUT / TICK), last())
  }

  /** The limit for a single call. Without it, a busy process would wait 50 long ticks for a frozen agent. */
  private replyIsOverdue(): Observable<unknown> {
    // The first call may have to wait for its turn, behind one that a frozen agent does not answer.
    const beforeFirstCall$ = this.replyLimit(TICKS_PER_REPLY)
    return this.calls.pipe(startWith(beforeFirstCall$), switchAll())
  }

  /**
   * `keptByOthers` takes any error to mean that no other program keeps the tags. After a block, a call can time out on
   * a healthy agent, and going on could remove a successor's tags. So such a timeout ends the change. Only the query
   * gets a second attempt first, within the same `replyLimit`.
   */
  private runOrGiveUp<T>(run: Run, call: Call<T>): Observable<T> {
    return run(call).pipe(
      catchError((error: unknown) => {
        if (call.command === 'query' && this.isTimeoutAfterBlock(error)) return run(call)
        throw error
      }),
      tap({
        error: (error: unknown) => this.isTimeoutAfterBlock(error) && this.callTimedOutAfterBlock.next(),
      }),
    )
  }

  /** Even a short pause counts here, because it can use up a short `timeout` of the client. */
  private isTimeoutAfterBlock(error: unknown): boolean {
    return error instanceof TimeoutError && this.blockedTime > 0
  }

  /**
   * Emits when both 5 s and this many ticks have passed.
   * @param endsAfter How long a query lasts, in ms. This is added to the ticks, because a block can delay its start.
   */
  private replyLimit(ticks: number, endsAfter = 0): Observable<void> {
    const ticks$ = this.tick().pipe(
      repeat(ticks),
      last(),
      switchMap(() => (endsAfter > 0 ? after$(endsAfter, this.clock) : of(undefined))),
    )
    // The reply may have arrived during a block. Node reads it before the next turn.
    const nextTurn$ = new Observable<void>((subscriber) => nextTurn(() => subscriber.next()))
    return zip(after$(TIMEOUT, this.clock), ticks$).pipe(switchMap(() => nextTurn$))
  }

  private measuringTick(): Observable<void> {
    return defer(() => {
      this.blockedInEarlierTicks = this.blockedTime
      this.nextTickAt = this.clock.now() + TICK
      return this.tick()
    })
  }

  private tick(): Observable<void> {
    return after$(TICK, this.clock).pipe(take(1))
  }
}
