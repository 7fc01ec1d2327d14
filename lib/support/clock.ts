import { Observable } from 'rxjs'

/** Connections and clients get their clock as an argument, so that specs can control the time. */
export interface Clock {
  now(): number
  /** Calls back once after `delay` ms. The timer does not keep the process alive unless `ref` is called. */
  after(delay: number, callback: () => void): Timer
}

export interface Timer {
  ref(): void
  cancel(): void
}

/** Looks up `setTimeout` at each call, so that the fake timers of a test work too. */
export const systemClock: Clock = {
  now: () => performance.now(),
  after: (delay, callback) => new SystemTimer(setTimeout(callback, delay)),
}

class SystemTimer implements Timer {
  /** @param timeout In jsdom, `setTimeout` returns a number, which has no methods. */
  constructor(private readonly timeout: Partial<NodeJS.Timeout>) {
    timeout.unref?.()
  }

  ref(): void {
    this.timeout.ref?.()
  }

  cancel(): void {
    clearTimeout(this.timeout as NodeJS.Timeout)
  }
}

/** Emits once after `delay` ms. Unlike RxJS's `timer`, it does not complete, nor keep the process alive. */
export const after$ = (delay: number, clock: Clock): Observable<void> =>
  new Observable((subscriber) => {
    const timer = clock.after(delay, () => subscriber.next())
    return () => timer.cancel()
  })
