import { asyncScheduler, debounce, defer, type MonoTypeOperatorFunction, of, tap, timer } from 'rxjs'
import { checkMilliseconds } from '../support/arguments'

/**
 * Holds values back until none has arrived for `quiet` ms, and then emits only the newest. If the source is never
 * quiet, it emits the newest value `atMost` ms after the first one that it held back. A held value is emitted when the
 * source completes, but lost when it fails. Each subscriber has its own timers, and unsubscribing clears them.
 * @param quiet In ms, 0 or more.
 * @param atMost In ms, 0 or more. Default: no limit.
 * @throws RangeError for a negative time, or one above the 24.8 days that a timer can hold.
 * @example
 * membership().pipe(settle(500, 5_000)).subscribe((members) => writeConfiguration(members))
 */
export function settle<T>(quiet: number, atMost = Infinity): MonoTypeOperatorFunction<T> {
  checkMilliseconds(quiet, 0, 'settle: quiet')
  if (atMost !== Infinity) checkMilliseconds(atMost, 0, 'settle: atMost')
  return (source$) =>
    defer(() => {
      /** The time at which the held value is emitted even if the source is not quiet. */
      let limit = Infinity
      return source$.pipe(
        debounce(() => {
          const now = asyncScheduler.now()
          limit = Math.min(limit, now + atMost)
          // At the limit, the value is emitted at once. Every new value restarts a timer, even one of 0 ms, so a timer
          // might never fire.
          return limit <= now ? of(now) : timer(Math.min(quiet, limit - now))
        }),
        tap(() => (limit = Infinity)),
      )
    })
}
