/**
 * Timeouts that survive a blocked process. After a long `execSync`, Node fires all timers before it reads a socket, and
 * a request may not even have been written yet. So a timeout that is noticed late is extended once, by as long again.
 */
import { Observable } from 'rxjs'
import type { Clock, Timer } from './clock'

/** Node fires every timer a few ms late. */
const USUAL_DELAY = 10
/** In ms. A healthy agent replies to most commands well within this time. */
const LONGEST_EXTENSION = 5_000

/** For how many ms the process counts as blocked if a timer is `overdue` ms late. */
export const blockedFor = (overdue: number): number => (overdue > USUAL_DELAY ? overdue : 0)

/** For how many ms a timeout is extended that is noticed `overdue` ms late. */
export const extensionAfter = (overdue: number): number => Math.min(blockedFor(overdue), LONGEST_EXTENSION)

/** The ms that remain until a deadline, or else its extension. At least 1, because 0 means no limit. */
export function timeUntil(deadline: number, clock: Clock): number {
  const left = deadline - clock.now()
  return Math.ceil(Math.max(1, left, extensionAfter(-left)))
}

/** Calls back after `delay` ms, with the extension for a timeout that ends then. It is 0 if the timer is on time. */
export function startTimer(delay: number, clock: Clock, callback: (extension: number) => void): Timer {
  const deadline = clock.now() + delay
  return clock.after(delay, () => callback(extensionAfter(clock.now() - deadline)))
}

/** Calls back after `delay` ms, or later if the process was blocked. */
export function startTimeout(delay: number, clock: Clock, callback: () => void): Pick<Timer, 'cancel'> {
  let timer = startTimer(delay, clock, (extension) => {
    if (extension > 0) timer = clock.after(extension, callback)
    else callback()
  })
  return { cancel: () => timer.cancel() }
}

/** Emits once, when {@link startTimeout} would call back. */
export const timeout$ = (delay: number, clock: Clock): Observable<void> =>
  new Observable((subscriber) => startTimeout(delay, clock, () => subscriber.next()).cancel)
