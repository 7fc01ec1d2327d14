import {
  catchError,
  defer,
  filter,
  finalize,
  merge,
  NEVER,
  Observable,
  of,
  startWith,
  Subject,
  switchAll,
  switchMap,
  takeUntil,
  zip,
} from 'rxjs'
import { TimeoutError } from '../../errors'
import type { Call, Run } from '../../protocol/call'
import { after$, type Clock } from '../../support/clock'
import { nextTurn } from '../../support/next-turn'
import { afterTicks$, BlockMeter, TICK } from './ticks'

/** How long the last change may take without blocks, in ms. No reply counts as overdue sooner. */
const TIMEOUT = 5_000
/** Blocks of up to this many ms in all, as for garbage collection, count towards the `TIMEOUT` like idle time. */
const SHORT_PAUSES = 250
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
  private readonly meter: BlockMeter

  constructor(private readonly clock: Clock) {
    this.meter = new BlockMeter(clock)
  }

  /** For how many ms the process has been blocked. Only valid while `expired()` is subscribed, which runs the meter. */
  get blockedTime(): number {
    return this.meter.blockedTime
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

  /** The limit for a process with short pauses at most. The others fire too late for `drain({ timeout: 5_000 })`. */
  private timeIsUp(): Observable<unknown> {
    return after$(TIMEOUT, this.clock).pipe(filter(() => this.blockedTime <= SHORT_PAUSES))
  }

  /** The limit for a process with longer blocks: the ticks take 5 s plus the `blockedTime`. */
  private ticksAreUsedUp(): Observable<unknown> {
    return this.meter.measure(TIMEOUT / TICK)
  }

  /** The limit for a single call. Without it, a busy process would wait 50 long ticks for a frozen agent. */
  private replyIsOverdue(): Observable<unknown> {
    // If there is nothing to ask the others, even the first call can queue behind a `tags` that gets no reply.
    const beforeFirstCall$ = this.replyLimit(TICKS_PER_REPLY)
    return this.calls.pipe(startWith(beforeFirstCall$), switchAll())
  }

  /**
   * `keptByOthers` takes any error to mean that no other program keeps the tags. After a block, a call can time out on
   * a healthy agent, and going on could remove a successor's tags. So such a timeout ends the change. Only the query
   * gets a second attempt first, within the same `replyLimit`.
   */
  private runOrGiveUp<T>(run: Run, call: Call<T>): Observable<T> {
    const giveUp = (): Observable<never> => {
      this.callTimedOutAfterBlock.next()
      return NEVER
    }
    return run(call).pipe(
      catchError((error: unknown) => {
        if (!this.isTimeoutAfterBlock(error)) throw error
        return call.command === 'query' ? run(call).pipe(catchError(giveUp)) : giveUp()
      }),
    )
  }

  /** Any late tick counts here, because even a short pause can use up a short `timeout` of the client. */
  private isTimeoutAfterBlock(error: unknown): boolean {
    return error instanceof TimeoutError && this.blockedTime > 0
  }

  /**
   * Emits when both 5 s and this many ticks have passed.
   * @param endsAfter How long a query lasts, in ms. This wait follows the ticks, because a block can delay its start.
   */
  private replyLimit(ticks: number, endsAfter = 0): Observable<void> {
    const ticks$ = afterTicks$(ticks, this.clock).pipe(
      switchMap(() => (endsAfter > 0 ? after$(endsAfter, this.clock) : of(undefined))),
    )
    // The reply may have arrived during a block. Node reads it before the next turn.
    const nextTurn$ = new Observable<void>((subscriber) => nextTurn(() => subscriber.next()))
    return zip(after$(TIMEOUT, this.clock), ticks$).pipe(switchMap(() => nextTurn$))
  }
}
