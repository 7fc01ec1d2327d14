import { exhaustMap, type Observable, timer } from 'rxjs'

/** Calls `read` at once and then at this interval, unless the last call is still running. */
export const every = <T>(ms: number, read: () => Observable<T>): Observable<T> =>
  timer(0, ms).pipe(exhaustMap(() => read()))
