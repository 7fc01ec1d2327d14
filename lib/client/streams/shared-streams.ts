import {
  BehaviorSubject,
  defer,
  distinctUntilChanged,
  finalize,
  map,
  Observable,
  of,
  share,
  type Subscription,
  tap,
} from 'rxjs'
import type { QueryEvent, SerfEvent } from '../../events/event'
import type { Call } from '../../protocol/call'
import { Broadcast } from '../../support/broadcast'
import { after$ } from '../../support/clock'
import type { OwedAnswers } from '../ending/owed-answers'
import { Operation, type OperationParts } from '../running/operation'

/**
 * How long a stream without subscribers stays at the agent, in ms. Programs often unsubscribe as soon as an event has
 * come. An agent can crash if a stream ends while it still runs a script for that event, and most scripts end within
 * this time. Source: agent/agent.go, `eventLoop`, and agent/ipc_event_stream.go, `Stop`.
 */
const LINGER = 30_000

/** Keeps one stream at the agent for each filter, however many subscribers there are. */
export class SharedStreams {
  private readonly streams = new Map<string, Observable<unknown>>()
  /** How many subscribers all streams have together. */
  private readonly subscriberCount = new BehaviorSubject(0)

  /** Whether any stream has subscribers; replayed. */
  readonly subscribed$ = this.subscriberCount.pipe(
    map((count) => count > 0),
    distinctUntilChanged(),
  )

  /** @param check Runs beside a stream for as long as that has subscribers, because it may keep the process alive. */
  constructor(
    private readonly parts: OperationParts,
    private readonly answers: OwedAnswers,
    private readonly check: (filters: string) => Subscription,
  ) {}

  /** The events of a stream, which its first subscriber starts. */
  of<T>(call: Call<T>): Observable<T> {
    const key = JSON.stringify(call.body)
    // The key is the filter, and the filter decides the type of the events.
    return defer(() => (this.streams.get(key) as Observable<T> | undefined) ?? this.open(key, call))
  }

  /** Every operator on the way of an event costs about 2 % of the speed, so there are as few as possible. */
  private open<T>(key: string, call: Call<T>): Observable<T> {
    const { answers, parts, streams, subscriberCount } = this
    const forget = (): void => {
      if (streams.get(key) === stream$) streams.delete(key)
    }
    let operation: Operation<T> | undefined
    let check: Subscription | undefined
    const endCheck = (): void => {
      check?.unsubscribe()
      check = undefined
    }
    const shared$ = new Observable<T>((subscriber) => {
      operation = new Operation(call, parts, {
        next: (event) => subscriber.next(event),
        // The stream is forgotten first, because a subscriber that gets its end may subscribe again at once.
        error: (error: unknown) => {
          forget()
          subscriber.error(error)
        },
        complete: () => {
          forget()
          subscriber.complete()
        },
      })
      operation.start()
      return operation
    }).pipe(
      finalize(() => {
        forget()
        endCheck()
      }),
      share({
        connector: () => new Broadcast<T>(),
        resetOnRefCountZero: () => {
          endCheck()
          operation?.releaseConnection()
          // While the operation waits for a connection, the agent has no stream that could stay.
          return operation?.inFlight ? after$(LINGER, parts.clock) : of('now')
        },
      }),
    )
    const mayHaveQueries = /query|\*/.test(key)
    const events$ = mayHaveQueries
      ? shared$.pipe(tap((event) => isQuery(event) && answers.onDelivery(event, key)))
      : shared$
    const stream$: Observable<T> = defer(() => {
      operation?.holdConnection()
      check ??= this.check((call.body as { Type: string }).Type)
      subscriberCount.next(subscriberCount.value + 1)
      return events$
    }).pipe(finalize(() => subscriberCount.next(subscriberCount.value - 1)))
    streams.set(key, stream$)
    return stream$
  }
}

const isQuery = (event: unknown): event is QueryEvent => (event as Partial<SerfEvent>).type === 'query'
