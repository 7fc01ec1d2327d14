import {
  defer,
  endWith,
  finalize,
  ignoreElements,
  merge,
  type Observable,
  ReplaySubject,
  type TeardownLogic,
  throwError,
  timeout,
} from 'rxjs'
import { inSubscriberContext, type Receiver } from '../../support/async-context'
import type { Clock } from '../../support/clock'
import { erringAs, errorForCommand } from '../../connection/connection-errors'
import { traced } from '../../connection/tracing'
import type { SerfError } from '../../errors'
import { nextTurn } from '../../support/next-turn'
import type { Call, Run, Steps } from '../../protocol/call'
import { clientClosed, drainTimedOut, type EndedBy } from '../client-errors'
import { Operation } from './operation'
import type { SharedConnection } from '../reconnecting/shared-connection'
import type { SharedStreams } from './shared-streams'

/** Runs the commands of a client, and decides which of them may still begin while the client ends. */
export class Dispatcher {
  /** Emits when the client begins to end. Replayed. */
  readonly draining$ = new ReplaySubject<void>(1)
  /** The error of new streams. Set when the client begins to end. */
  private streamRefusal: SerfError | undefined
  /**
   * The error of new commands. A drain sets it only when the client owes no more answers to queries. Until then, the
   * program may need commands to answer them.
   */
  private commandRefusal: SerfError | undefined

  constructor(
    private readonly connection: SharedConnection,
    private readonly streams: SharedStreams,
    private readonly clock: Clock,
  ) {}

  run<T>(call: Call<T>): Observable<T> {
    return this.runCall(call, () => this.refusalOf(call))
  }

  /** Runs a command that consists of several calls. They share one `timeout`, and a drain waits for all of them. */
  runSteps<T>(command: string, steps: Steps<T>): Observable<T> {
    return defer(() => {
      const error = this.refusalOf({ endless: false })
      if (error)
        return inSubscriberContext(throwError(() => errorForCommand(command, error, { sent: false })))
      const since = this.clock.now()
      const run: Run = (call) => this.runCall(call, () => this.connection.finalError, since)
      return steps(run).pipe(erringAs(command), finalize(this.connection.users.hold(command)))
    })
  }

  /**
   * Completes all streams, waits for the answers that the client owes and for the commands in flight, and then closes
   * the client. Emits once the client has closed.
   * @param limit If the client is still open after this many ms, closes it and errors; 0 is no limit.
   */
  drain(limit: number): Observable<void> {
    const { connection } = this
    const ended$ = connection.status$.pipe(ignoreElements(), endWith(undefined))
    const giveUp = (): Observable<never> => {
      const unfinished = [...new Set(connection.users.names)]
      this.close('drain()')
      return throwError(() => drainTimedOut(connection.addressText, limit, unfinished))
    }
    return defer(() => {
      this.beginDrain()
      return inSubscriberContext(limit === 0 ? ended$ : ended$.pipe(timeout({ first: limit, with: giveUp })))
    })
  }

  close(by: EndedBy): void {
    const reason = clientClosed(this.connection.addressText, by)
    this.commandRefusal = reason
    this.endStreams(reason)
    this.connection.close(reason)
    this.streams.close()
  }

  /**
   * Subscribers of the same stream share it. Any other call, also a monitor, gets an {@link Operation} for each
   * subscriber.
   * @param refusal Returns the error of a call that begins now; `undefined` if the call may begin.
   * @param since The time of the clock from which the `timeout` of the call counts. Default: the time of subscribing.
   */
  private runCall<T>(call: Call<T>, refusal: () => SerfError | undefined, since?: number): Observable<T> {
    const begin = (receiver: Receiver<T>): TeardownLogic => {
      const error = refusal()
      if (error) {
        receiver.error(errorForCommand(call.command, error, { sent: false }))
        return undefined
      }
      const isMonitor = call.endless && call.ownConnection
      if (call.endless && !isMonitor) return this.streams.subscribe(call, receiver)
      const operation = new Operation(call, this.connection, this.clock, receiver)
      operation.start(since)
      if (!call.endless) return operation
      // A monitor also completes when the client begins to drain.
      const untilDrained = this.draining$.subscribe(() => receiver.complete())
      untilDrained.add(operation)
      return untilDrained
    }
    return traced(call, () => this.connection.address, begin)
  }

  /** The error of a command that begins now; `undefined` if the command may begin. */
  private refusalOf({ endless }: Pick<Call<unknown>, 'endless'>): SerfError | undefined {
    return this.connection.finalError ?? (endless ? this.streamRefusal : this.commandRefusal)
  }

  /** Refuses new streams before it completes the current ones, because `repeat()` subscribes again at once. */
  private endStreams(reason: SerfError): void {
    if (this.streamRefusal) return
    this.streamRefusal = reason
    this.streams.completeAll()
    this.draining$.next()
    this.draining$.complete()
  }

  private beginDrain(): void {
    if (this.streamRefusal) return
    const { addressText, owedAnswers, status$, users } = this.connection
    this.endStreams(clientClosed(addressText, 'drain()'))
    owedAnswers.holdForUnanswered()
    // A program may send several commands, one after the other, to answer a query. Between two of them, the connection
    // has no users. So this checks in the next turn, when the next command has begun.
    merge(status$, users.released$).subscribe(() => nextTurn(() => this.closeWhenDone()))
  }

  private closeWhenDone(): void {
    const { connection } = this
    if (!connection.owedAnswers.areDone) return
    this.commandRefusal = this.streamRefusal
    // After a failed first attempt, some calls wait for a connection without a limit. A drain must not wait for these.
    const cannotConnect = connection.awaitsFirst && connection.status === 'reconnecting'
    if (cannotConnect || connection.users.isEmpty) this.close('drain()')
  }
}
