import { Observable, type Observer } from 'rxjs'

/**
 * A Subject for very many subscribers, such as one for each request of a web server. RxJS's Subject keeps them in an
 * array, so each one that unsubscribes costs as much as all the others together. It forgets that it has ended.
 */
export class Broadcast<T> extends Observable<T> implements Observer<T> {
  private readonly observers = new Set<Observer<T>>()
  /** A copy of `observers`, so that a value only goes to those who had subscribed before it. */
  private copy: readonly Observer<T>[] | undefined
  private latest: { value: T } | undefined

  /** @param settings With `replay`, a new subscriber first gets the latest value. */
  constructor(private readonly settings = { replay: false }) {
    super((subscriber) => {
      this.observers.add(subscriber)
      this.copy = undefined
      if (this.latest) subscriber.next(this.latest.value)
      return () => {
        this.observers.delete(subscriber)
        this.copy = undefined
      }
    })
  }

  next(value: T): void {
    if (this.settings.replay) this.latest = { value }
    for (const observer of (this.copy ??= [...this.observers])) observer.next(value)
  }

  error(error: unknown): void {
    for (const observer of [...this.observers]) observer.error(error)
  }

  complete(): void {
    for (const observer of [...this.observers]) observer.complete()
  }
}
