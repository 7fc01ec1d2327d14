/** Once an event has to wait, all later ones wait behind it, and each needs a free slot in the agent's queue. */
import { defer, finalize, Observable, type Subscriber, Subscription, switchMap } from 'rxjs'
import { errorForCommand } from '../../connection/connection-errors'
import { timeoutOf } from '../../connection/connection-options'
import { markUnsent, SerfError, TimeoutError } from '../../errors'
import type { Call, Run } from '../../protocol/call'
import { type AgentStats, statsCall } from '../../protocol/calls/agent'
import { gossipSizeOf } from '../../protocol/calls/events'
import { inSubscriberContext } from '../../support/async-context'
import { expectLaterWrite } from '../../support/unsent/unsent-changes'
import type { Dispatcher } from '../running/dispatcher'
import { allowanceOfNewClients, EventAllowance } from './event-allowance'
import { EventTraffic } from './event-traffic'
import type { OperationParts } from '../running/operation'

/**
 * How many events may wait for gossip. An agent discards an event that is 512 or more behind its newest, and other
 * programs send events too. Source: serf/serf.go, `handleUserEvent`.
 */
const QUEUE_SLOTS = 250

interface WaitingEvent {
  /** Runs a call within the `timeout` of this event. */
  readonly run: Run
  readonly deadline: number
}

/** Sends events. Beyond the manual's limits, it first asks the agent whether other nodes would lose some. */
export class EventSender {
  private readonly allowance: EventAllowance
  private readonly traffic: EventTraffic
  /** The events that wait for the agent's reply, in their order. */
  private readonly waiting = new Map<Subscriber<void>, WaitingEvent>()
  /** Set while any event waits. */
  private statsRequest: Subscription | undefined

  constructor(
    private readonly parts: OperationParts,
    private readonly dispatcher: Dispatcher,
  ) {
    this.allowance = new EventAllowance(parts.clock)
    this.traffic = new EventTraffic(parts, dispatcher, this.allowance)
  }

  send<T>(call: Call<T>): Observable<T> {
    const { dispatcher, parts } = this
    return defer(() =>
      this.waiting.size === 0 && this.currentAllowance.allowsEvent(parts.users.countOf('event'))
        ? this.countAndSend(call, dispatcher.run)
        : dispatcher.runSteps('event', (run) =>
            this.waitForSlot(call, run).pipe(switchMap(() => this.countAndSend(call, run))),
          ),
    )
  }

  /** The allowance that all new clients of this address share. It only applies to a client's first event. */
  private get sharedAllowance(): EventAllowance | undefined {
    const { clock, options } = this.parts
    return this.allowance.sent === 0 ? allowanceOfNewClients(options.addressText, clock) : undefined
  }

  /** The allowance that decides whether the next event has to wait. */
  private get currentAllowance(): EventAllowance {
    return this.sharedAllowance ?? this.allowance
  }

  private countAndSend<T>(call: Call<T>, run: Run): Observable<T> {
    const sampling = this.traffic.sampleIfDue()
    const bytes = gossipSizeOf(call)
    this.sharedAllowance?.count(bytes)
    this.allowance.count(bytes)
    // This `stats` is cancelled when its event ends, or it would keep the process alive while the agent is down.
    return sampling ? run(call).pipe(finalize(() => sampling.unsubscribe())) : run(call)
  }

  /** Emits when the event may be sent. Without its own context, it would run in that of the event that has asked. */
  private waitForSlot(call: Call<unknown>, run: Run): Observable<void> {
    const { clock, options } = this.parts
    const deadline = clock.now() + (timeoutOf(call, options.connections[0]) || Infinity)
    return inSubscriberContext(
      new Observable((subscriber) => {
        this.waiting.set(subscriber, { run, deadline })
        if (!this.statsRequest) this.askAgent()
        return () => {
          this.waiting.delete(subscriber)
          if (this.waiting.size === 0) this.statsRequest?.unsubscribe()
        }
      }),
    )
  }

  /** An agent handles the requests of a connection in order, so its reply counts all events that were sent before. */
  private askAgent(): void {
    const [first] = this.waiting.values()
    if (!first) return
    const counted = this.currentAllowance
    const sentBefore = counted.sent
    const statsRequest = new Subscription(expectLaterWrite('event'))
    this.statsRequest = statsRequest
    statsRequest.add(() => {
      this.statsRequest = undefined
      this.askAgent()
    })
    statsRequest.add(
      first.run(statsCall()).subscribe({
        next: (stats) => this.onFreeSlots(freeSlotsIn(stats), counted.sent - sentBefore),
        error: (error: unknown) => {
          this.onFailure(error as SerfError)
          statsRequest.unsubscribe()
        },
        complete: () => statsRequest.unsubscribe(),
      }),
    )
  }

  /**
   * @param sentMeanwhile How many events other new clients have sent since the agent was asked. If they have used up
   *   the free slots, it is asked again.
   */
  private onFreeSlots(reported: number, sentMeanwhile: number): void {
    if (reported <= 0) {
      this.currentAllowance.pauseFlow()
      this.refuse(tooManyEvents)
    }
    let freeSlots = reported - sentMeanwhile
    this.sharedAllowance?.raiseTokensTo(freeSlots)
    this.allowance.raiseTokensTo(freeSlots)
    for (const subscriber of this.waiting.keys()) {
      if (freeSlots-- <= 0) return
      subscriber.next()
      subscriber.complete()
    }
  }

  /** `stats` has the timeout of the first event. Later events ask again in the time that they have left. */
  private onFailure(error: SerfError): void {
    const dueBy = error instanceof TimeoutError ? this.parts.clock.now() : Infinity
    this.refuse(() => errorForCommand('event', error, { sent: false, insteadOf: 'stats' }), dueBy)
  }

  private refuse(errorOf: () => SerfError, dueBy = Infinity): void {
    // The map is copied, because a subscriber may try again at once.
    for (const [subscriber, { deadline }] of [...this.waiting])
      if (deadline <= dueBy) subscriber.error(errorOf())
  }
}

/**
 * An agent without an alive peer keeps its queue, but no other node can lose anything.
 * Source: serf/serf.go, `Stats`.
 */
const freeSlotsIn = ({ serf: { members, failed, left, event_queue } }: AgentStats): number =>
  Number(members) - Number(failed) - Number(left) > 1 ? QUEUE_SLOTS - Number(event_queue ?? 0) : Infinity

const tooManyEvents = (): SerfError =>
  markUnsent(
    new SerfError(
      'event: so many events are waiting for gossip that other nodes would lose some. This one was not sent. ' +
        'Send at most 5 kB and 50 events a second from all nodes together, ' +
        'or 100 at once after 20 s without any. For a large change, send a single event',
      'TOO_MANY_EVENTS',
    ),
  )
