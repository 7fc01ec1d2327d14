import { BehaviorSubject, distinctUntilChanged, map } from 'rxjs'
import type { Receiver } from '../../support/async-context'
import type { Clock, Timer } from '../../support/clock'
import type { QueryEvent, SerfEvent } from '../../events/event'
import type { Call } from '../../protocol/call'
import { Operation } from './operation'
import type { SharedConnection } from '../reconnecting/shared-connection'

/**
 * How long a stream without subscribers stays at the agent, in ms. Programs often unsubscribe as soon as an event has
 * come. An agent can crash if a stream ends while the agent still runs a script for that event, and most scripts end
 * within this time. Source: agent/agent.go, `eventLoop`, and agent/ipc_event_stream.go, `Stop`.
 */
const LINGER = 30_000

/** Keeps one stream at the agent for each filter, however many subscribers there are. */
export class SharedStreams {
  private readonly streams = new Map<string, SharedStream<unknown>>()
  /** How many subscribers all streams have together. */
  private readonly subscriberCount = new BehaviorSubject(0)

  /** Whether a stream has subscribers; replayed. */
  readonly subscribed$ = this.subscriberCount.pipe(
    map((count) => count > 0),
    distinctUntilChanged(),
  )

  constructor(
    private readonly connection: SharedConnection,
    private readonly clock: Clock,
  ) {}

  /**
   * All subscribers of a filter share one stream, which the first subscriber starts. Returns a function that
   * unsubscribes. Call this function even if the stream has ended.
   */
  subscribe<T>(call: Call<T>, receiver: Receiver<T>): () => void {
    const { subscriberCount } = this
    const remove = this.streamOf(call).add(receiver)
    subscriberCount.next(subscriberCount.value + 1)
    return () => {
      subscriberCount.next(subscriberCount.value - 1)
      remove()
    }
  }

  /** Completes all subscriptions. */
  completeAll(): void {
    for (const stream of this.streams.values()) stream.completeReceivers()
  }

  /** Completes `subscribed$`. */
  close(): void {
    this.subscriberCount.complete()
  }

  private streamOf<T>(call: Call<T>): SharedStream<T> {
    const key = `${call.command} ${JSON.stringify(call.body)}`
    // The key contains the filter, and the filter decides the type of the events.
    let stream = this.streams.get(key) as SharedStream<T> | undefined
    if (!stream) {
      stream = new SharedStream(call, this.connection, this.clock, () => this.streams.delete(key))
      this.streams.set(key, stream)
    }
    return stream
  }
}

class SharedStream<T> implements Receiver<T> {
  /** `add` and `remove` replace the array, so an event goes to the receivers that were there when it arrived. */
  private receivers: readonly Receiver<T>[] = []
  private readonly operation: Operation<T>
  private endTimer: Timer | undefined
  private started = false
  private ended = false

  constructor(
    call: Call<T>,
    private readonly connection: SharedConnection,
    private readonly clock: Clock,
    private readonly onEnd: () => void,
  ) {
    this.operation = new Operation(call, connection, clock, this)
  }

  /** Returns a function that removes the receiver. */
  add(receiver: Receiver<T>): () => void {
    this.receivers = [...this.receivers, receiver]
    this.endTimer?.cancel()
    if (this.started) {
      // If no receiver was left, `remove` has released the connection.
      this.operation.holdConnection()
    } else {
      this.started = true
      this.operation.start()
    }
    return () => this.remove(receiver)
  }

  // The operation calls `next`, `error` and `complete`.

  next(event: T): void {
    if (this.receivers.length === 0) return
    if (isQuery(event)) this.connection.owedAnswers.onQuery(event)
    for (const receiver of this.receivers) receiver.next(event)
  }

  error(error: unknown): void {
    this.end()
    for (const receiver of this.receivers) receiver.error(error)
  }

  complete(): void {
    this.end()
    this.completeReceivers()
  }

  completeReceivers(): void {
    for (const receiver of this.receivers) receiver.complete()
  }

  private remove(receiver: Receiver<T>): void {
    this.receivers = this.receivers.filter((other) => other !== receiver)
    if (this.receivers.length > 0 || this.ended) return
    this.operation.releaseConnection()
    // While the operation waits for a connection, the agent has no stream that could stay.
    if (this.operation.inFlight) this.endTimer = this.clock.after(LINGER, () => this.end())
    else this.end()
  }

  private end(): void {
    if (this.ended) return
    this.ended = true
    this.endTimer?.cancel()
    this.onEnd()
    this.operation.unsubscribe()
  }
}

const isQuery = (event: unknown): event is QueryEvent => (event as Partial<SerfEvent>).type === 'query'
