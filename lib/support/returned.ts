import { defer, mergeMap, Observable, type ObservableInput, race, type Subscribable } from 'rxjs'
import { shown } from './shown'
import { isSubscribable, isThenable } from './type-guards'

/**
 * Converts what a user's function has returned for RxJS, which may not recognise an Observable of another copy, and
 * would not subscribe to one that an async function returns. `undefined` if it is neither an Observable nor a promise.
 */
export function returnedObservable(result: unknown): ObservableInput<unknown> | undefined {
  if (isSubscribable(result)) return observableOf(result)
  if (!isThenable(result)) return undefined
  // RxJS's `from` would bring its schedulers into the bundle for scripts.
  return defer(() => result).pipe(
    mergeMap((value) => (isSubscribable(value) ? observableOf(value) : [value])),
  )
}

/**
 * Lets RxJS convert any other result, such as an iterable, and rewords its refusal.
 * @param rule What the function must return.
 */
export function convertedByRxjs(result: unknown, rule: string): Observable<unknown> {
  try {
    // With one source, `race` converts it at once (rxjs 7, observable/race.ts), like `from` but without the schedulers.
    return race([result as ObservableInput<unknown>])
  } catch (error) {
    if (!(error instanceof TypeError)) throw error
  }
  throw new TypeError(
    `${rule}, not ${shown(result)}. If it subscribes to a command, return that command instead`,
  )
}

const observableOf = (source: Subscribable<unknown>): Observable<unknown> =>
  source instanceof Observable ? source : new Observable((subscriber) => source.subscribe(subscriber))
