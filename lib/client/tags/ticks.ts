import { defer, last, type Observable, repeat, take } from 'rxjs'
import { after$, type Clock } from '../../support/clock'
import { blockedFor } from '../../support/timeout'

/** In ms. */
export const TICK = 100

/** Each tick is a timer that starts when the previous one fires, so a block of any length costs one tick. */
const tick$ = (clock: Clock): Observable<void> => after$(TICK, clock).pipe(take(1))

/** Emits once, after this many ticks. */
export const afterTicks$ = (count: number, clock: Clock): Observable<void> =>
  tick$(clock).pipe(repeat(count), last())

/** Measures blocks by how late the ticks are. It misses a pause that ends before the next tick is due. */
export class BlockMeter {
  private blockedInEarlierTicks = 0
  private nextTickAt = Infinity

  constructor(private readonly clock: Clock) {}

  /** In ms. Only valid while `measure` is subscribed: before, it is 0, and afterwards all time counts as blocked. */
  get blockedTime(): number {
    return this.blockedInEarlierTicks + blockedFor(this.clock.now() - this.nextTickAt)
  }

  /** Measures for this many ticks, and then emits. */
  measure(count: number): Observable<void> {
    return defer(() => {
      this.blockedInEarlierTicks = this.blockedTime
      this.nextTickAt = this.clock.now() + TICK
      return tick$(this.clock)
    }).pipe(repeat(count), last())
  }
}
