/* eslint-disable @typescript-eslint/no-deprecated -- RxJS 7 has no other way than `lift` to follow a `pipe` */
import { Observable, type Operator, type Subscription } from 'rxjs'
import { hasErrorCallback } from './error-callback'
import { type MethodCall, onAwaited, onCreated, onSubscribed } from './never-subscribed'
import { onNoErrorCallback } from './unsent-changes'

/**
 * An Observable that behaves exactly like its source, but notices if it is never subscribed, as in
 * `await client.event('deploy')`.
 */
export class TrackedObservable<T> extends Observable<T> {
  constructor(
    private readonly source$: Observable<T>,
    private readonly call: MethodCall,
  ) {
    super()
  }

  static of<T>(call: MethodCall, source$: Observable<T>): TrackedObservable<T> {
    onCreated(call)
    return new TrackedObservable(source$, call)
  }

  /** For an Observable that exists whether or not a program wants it. It only counts as used once it is piped. */
  static constant<T>(name: `${string}$`, source$: Observable<T>): TrackedObservable<T> {
    return new TrackedObservable(source$, { method: name })
  }

  /**
   * `await` reads this property. It must stay `undefined`: with a method, an async function that returns a command
   * would resolve with its value, and no longer with the command.
   */
  get then(): undefined {
    onAwaited(this.call)
    return undefined
  }

  override subscribe(next?: unknown, error?: unknown, complete?: unknown): Subscription {
    onSubscribed(this.call)
    if (!error && !hasErrorCallback(next)) onNoErrorCallback(this.call.method)
    // eslint-disable-next-line rxjs-x/prefer-observer -- it passes on whichever form the caller has used
    return this.source$.subscribe(next as never, error as never, complete as never)
  }

  override lift<R>(operator?: Operator<T, R>): Observable<R> {
    // The Observable of `multicast` and `publish` borrows this method from its source.
    if (!(this instanceof TrackedObservable)) return super.lift(operator)
    if (!this.call.subscribed) onCreated(this.call)
    return new TrackedObservable(this.source$.lift(operator), this.call)
  }
}
