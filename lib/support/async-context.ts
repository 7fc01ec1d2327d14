/**
 * Calls each subscriber in the async context (`AsyncLocalStorage`, OpenTelemetry) in which it has subscribed. Otherwise
 * subscribers would run in the context of the socket or the timer that delivers a value.
 */
/* eslint-disable @typescript-eslint/unbound-method -- runInAsyncScope calls the methods on the subscriber */
import { AsyncResource } from 'node:async_hooks'
import { Observable, type Observer, type Subscriber, type TeardownLogic } from 'rxjs'
import { nextTurn } from './next-turn'

class Delivery<T> extends AsyncResource implements Observer<T> {
  /** `true` until `subscribe` has returned. */
  subscribing = true

  constructor(private readonly subscriber: Subscriber<T>) {
    super('serfx:subscription')
  }

  next(value: T): void {
    this.runInAsyncScope(this.subscriber.next, this.subscriber, value)
  }

  error(error: unknown): void {
    this.end(this.subscriber.error, error)
  }

  complete(): void {
    this.end(this.subscriber.complete)
  }

  /**
   * Waits until `subscribe` has returned. Otherwise `retry()` and `repeat()` would call `subscribe` again from within
   * `subscribe`, until the stack is full.
   */
  private end(notify: (error?: unknown) => void, error?: unknown): void {
    if (this.subscribing) nextTurn(() => this.runInAsyncScope(notify, this.subscriber, error))
    else this.runInAsyncScope(notify, this.subscriber, error)
  }
}

/** @param subscribe Subscribes the given observer. The observer calls `subscriber` in the current async context. */
export function subscribeInContext<T>(
  subscriber: Subscriber<T>,
  subscribe: (observer: Observer<T>) => TeardownLogic,
): TeardownLogic {
  const delivery = new Delivery(subscriber)
  const teardown = subscribe(delivery)
  delivery.subscribing = false
  return teardown
}

/** Calls each subscriber in the async context in which it has subscribed. */
export function inSubscriberContext<T>(source$: Observable<T>): Observable<T> {
  return new Observable((subscriber) =>
    subscribeInContext(subscriber, (observer) => source$.subscribe(observer)),
  )
}
