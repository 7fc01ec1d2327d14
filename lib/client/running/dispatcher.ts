import { defer, finalize, Observable, type Observer, type TeardownLogic, throwError } from 'rxjs'
import { errorForCommand, nameInErrors } from '../../connection/connection-errors'
import { traced } from '../../connection/tracing'
import type { Call, Run, Steps } from '../../protocol/call'
import { inSubscriberContext } from '../../support/async-context'
import type { Lifecycle } from '../ending/lifecycle'
import { Operation, type OperationParts } from './operation'

/** Gives all subscribers of a filter the same stream of the agent. */
interface Streams {
  of<T>(call: Call<T>): Observable<T>
}

/** Runs the commands of a client, unless it is ending. */
export class Dispatcher {
  constructor(
    private readonly parts: OperationParts,
    private readonly lifecycle: Lifecycle,
    private readonly streams: Streams,
  ) {}

  readonly run: Run = (call) =>
    traced(call, this.address, (observer) => {
      const refusal = this.lifecycle.refusalOf(call)
      if (!refusal) return this.begin(call, observer)
      observer.error(errorForCommand(call.command, refusal, { sent: false }))
      return undefined
    })

  /**
   * Runs a command that consists of several calls, and makes a drain wait for all of them. They share one `timeout`.
   * A query may last longer than that, so each call after a query has its own.
   * @param excludedTime Returns how many ms since the subscription do not count towards the shared `timeout`.
   */
  runSteps<T>(command: string, steps: Steps<T>, excludedTime = (): number => 0): Observable<T> {
    const { clock, users } = this.parts
    return defer(() => {
      const refusal = this.lifecycle.refusalOf({ endless: false })
      if (refusal)
        return inSubscriberContext(throwError(() => errorForCommand(command, refusal, { sent: false })))
      let subscribedAt: number | undefined = clock.now()
      const run: Run = (call) =>
        traced(call, this.address, (observer) => {
          const since = subscribedAt === undefined ? undefined : subscribedAt + excludedTime()
          if (call.command === 'query') subscribedAt = undefined
          return this.begin(call, observer, since)
        })
      return steps(run, clock).pipe(nameInErrors(command), finalize(users.hold(command)))
    })
  }

  /** That of the connected agent, or else all addresses. */
  private readonly address = (): string =>
    this.parts.connection.channel?.address ?? this.parts.options.addressText

  /** @param since The time of the clock from which the `timeout` of the call counts. Default: now. */
  private begin<T>(call: Call<T>, observer: Observer<T>, since?: number): TeardownLogic {
    if (!call.endless) return this.startOperation(call, observer, since)
    // Monitors are not shared, because each begins with the old lines of the log.
    const records$ = call.ownConnection
      ? new Observable<T>((subscriber) => this.startOperation(call, subscriber))
      : this.streams.of(call)
    // `takeUntil` would do the same, but every event would have to pass through it.
    const untilEnd = this.lifecycle.streamsEnd$.subscribe(() => observer.complete())
    untilEnd.add(records$.subscribe(observer))
    return untilEnd
  }

  private startOperation<T>(call: Call<T>, observer: Observer<T>, since?: number): Operation<T> {
    const operation = new Operation(call, this.parts, observer)
    operation.start(since)
    return operation
  }
}
