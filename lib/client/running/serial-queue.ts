import { defer, finalize, from, type Observable, switchMap } from 'rxjs'

/** Runs commands one after another that an agent cannot handle at the same time. */
export class SerialQueue {
  /** Resolves when all commands that have been subscribed so far have ended. */
  private idle: Promise<void> = Promise.resolve()
  private unfinished = 0

  /** Subscribes to the command when all earlier ones have ended. */
  enqueue<T>(command$: Observable<T>): Observable<T> {
    return defer(() => {
      const { idle } = this
      // A program may replace the global `Promise` with Bluebird's, which has no `withResolvers`.
      let end = (): void => undefined
      const ended = new Promise<void>((resolve) => (end = resolve))
      this.idle = idle.then(() => ended)
      const queued$ = this.unfinished++ === 0 ? command$ : from(idle).pipe(switchMap(() => command$))
      return queued$.pipe(
        finalize(() => {
          this.unfinished--
          end()
        }),
      )
    })
  }
}
