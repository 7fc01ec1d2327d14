import { defer, mergeMap, Observable, type ObservableInput, type Subscribable } from 'rxjs'
import { isSubscribable } from './arguments'

/**
 * Converts what a user's function has returned for RxJS, which may not recognise an Observable of another copy, and
 * would not subscribe to one that an async function returns. `undefined` if it is neither an Observable nor a promise.
 */
export function returnedObservable(result: unknown): ObservableInput<unknown> | undefined {
  if (isSubscribable(result)) return observableOf(result)
  if (typeof (result as Partial<PromiseLike<unknown>> | null | undefined)?.then !== 'function')
    return undefined
  // RxJS's `from` would bring its schedulers into the bundle for scripts.
  return defer(() => result as PromiseLike<unknown>).pipe(
    mergeMap((value) => (isSubscribable(value) ? observableOf(value) : [value])),
  )
}

const observableOf = (source: Subscribable<unknown>): Observable<unknown> =>
  source instanceof Observable ? source : new Observable((subscriber) => source.subscribe(subscriber))
