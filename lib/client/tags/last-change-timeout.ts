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
import type { Run } from '../../protocol/call'
import { after$, type Clock } from '../../support/clock'
import { nextTurn } from '../../support/next-turn'
import { blockedFor } from '../../support/timeout'

/** How long the last change may take, and how long each reply, in ms. */
const TIMEOUT = 5_000
/** Up to this many ms of blocks in all, as for garbage collection, do not extend the `TIMEOUT`. */
const SHORT_PAUSES = 250
/** In ms. Each tick is a timer that starts when the previous one fires, so a block of any length costs one tick. */
const TICK = 100
/** A tick takes at least one turn of the event loop, and a busy process needs up to four to get a reply. */
const TICKS_PER_REPLY = 5
/** `tags` opens a connection first, which takes more turns, especially with TLS and an RPC auth key. */
const TICKS_WITH_CONNECTING = 20

/**
 * Decides when `keepTags` gives up its last change. The change needs about 14 turns of the event loop, so its 5 s leave
 * out the time in which the process is blocked. A busy process would then wait very long for a frozen agent, so it also
 * gives up when a single call has taken 5 s on the clock and a few turns.
 */
export class LastChangeTimeout {
  /** For each call, an Observable that emits if its reply is overdue. */
  private readonly calls = new Subject<Observable<unknown>>()
  private readonly callTimedOut = new Subject<void>()
  private blockedBefore = 0
  private nextTickAt = Infinity

  constructor(private readonly clock: Clock) {}

  /** For how many ms the process has been blocked since the change began. */
  get blockedTime(): number {
    return this.blockedBefore + blockedFor(this.clock.now() - this.nextTickAt)
  }

  /** Emits when it is time to give up. Subscribe once, before the first call. */
  expired(): Observable<unknown> {
    const wasBlocked = (): boolean => this.blockedTime > 0
    return merge(
      // An idle process gives up after exactly 5 s. The 50 ticks below take a little longer.
      after$(TIMEOUT, this.clock).pipe(filter(() => this.blockedTime <= SHORT_PAUSES)),
      this.measuringTick().pipe(repeat(TIMEOUT / TICK), last()),
      // The first call may have to wait for its turn, behind one that a frozen agent does not answer.
      this.calls.pipe(startWith(this.noReply(TICKS_PER_REPLY)), switchAll()),
      // `keptByOthers` ignores errors. If a block has caused its timeout, going on could remove a successor's tags.
      this.callTimedOut.pipe(filter(wasBlocked)),
    )
  }

  /** Returns a `run` that watches the replies to its calls, and repeats the query once if a block may have failed it. */
  watch(run: Run): Run {
    return (call) =>
      defer(() => {
        const ended = new Subject<void>()
        const ticks = call.ownConnection ? TICKS_WITH_CONNECTING : TICKS_PER_REPLY
        this.calls.next(this.noReply(ticks, call.endsAfter).pipe(takeUntil(ended)))
        return run(call).pipe(
          catchError((error: unknown) => {
            if (call.command === 'query' && error instanceof TimeoutError && this.blockedTime > 0)
              return run(call)
            throw error
          }),
          tap({ error: (error: unknown) => error instanceof TimeoutError && this.callTimedOut.next() }),
          finalize(() => ended.next()),
        )
      })
  }

  /**
   * Emits when both 5 s and this many ticks have passed.
   * @param endsAfter How long a query lasts, in ms. This is added to the ticks, because a block can delay its start.
   */
  private noReply(ticks: number, endsAfter = 0): Observable<void> {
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
      this.blockedBefore = this.blockedTime
      this.nextTickAt = this.clock.now() + TICK
      return this.tick()
    })
  }

  private tick(): Observable<void> {
    return after$(TICK, this.clock).pipe(take(1))
  }
}
