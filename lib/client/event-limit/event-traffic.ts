import type { Subscription } from 'rxjs'
import { statsCall } from '../../protocol/calls/agent'
import type { Dispatcher } from '../running/dispatcher'
import { type EventAllowance, EVENTS_PER_MS, FLOW_AT_ONCE, LONGEST_BACKLOG } from './event-allowance'
import type { OperationParts } from '../running/operation'

/** A flow reads the agent's Lamport clock after this many of its own events. */
const READ_AFTER = 20
/** A sender that needs more ms for those events is not the cause of a flood, and must not be refused because of one. */
const FAST_WITHIN = 700
/** A slow sender may send lumps. So it saves the time of its pauses, up to that of 100 events. */
const MOST_SAVED = 5 * FAST_WITHIN
/** After a pause of this many ms, the burst covers such a lump. A sender then begins anew, without saved time. */
const IDLE_AFTER = 20_000
/** One reading adds at most this many ms, so that another sender's single burst does not count as a flood. */
const LARGEST_STEP = 1_500
/** A step of more ms is no traffic: a restarted agent has rejoined, and has taken over the clock of its cluster. */
const JUMP = 10_000

/**
 * Counts the events of all senders against a client's flow, because several batches can exceed the limit together. The
 * agent's Lamport clock advances by at most one for each event, so nothing changes for a single sender.
 * Source: serf/serf.go, `UserEvent` and `handleUserEvent`.
 */
export class EventTraffic {
  private latest = { at: -Infinity, ltime: Infinity }
  /** How many ms gossip needs for the events of all senders, going by their number. */
  private backlog = 0
  /** How many ms this sender is behind the pace of a fast one. */
  private saved = 0

  constructor(
    private readonly parts: OperationParts,
    private readonly dispatcher: Dispatcher,
    private readonly allowance: EventAllowance,
  ) {}

  /** Called before each event. Returns the reading, if it has begun one. No event waits for it or fails with it. */
  readIfDue(): Subscription | undefined {
    const { allowance, dispatcher, parts } = this
    if (allowance.sent % READ_AFTER !== 0) return undefined
    const unconfirmed = parts.users.countOf('event')
    // Behind many unconfirmed events, the reply would come too late.
    if (unconfirmed >= READ_AFTER || !allowance.isInFlow(unconfirmed)) return undefined
    const at = parts.clock.now()
    return dispatcher.run(statsCall()).subscribe({
      next: ({ serf }) => this.count(Number(serf['event_time']) || 0, at),
      error: () => undefined,
    })
  }

  /** @param at When the agent was asked for its `ltime`. */
  private count(ltime: number, at: number): void {
    const elapsed = at - this.latest.at
    const excess = (ltime - this.latest.ltime) / EVENTS_PER_MS - elapsed
    this.latest = { at, ltime }
    this.backlog = excess > JUMP ? 0 : limited(this.backlog + Math.min(LARGEST_STEP, excess), LONGEST_BACKLOG)
    const wasIdle = elapsed > IDLE_AFTER
    this.saved = wasIdle ? 0 : limited(this.saved + elapsed - FAST_WITHIN, MOST_SAVED)
    const isFast = !wasIdle && this.saved === 0
    // The other senders may be ahead of the limit too, just like this one.
    if (isFast) this.allowance.raiseBacklogTo(this.backlog - FLOW_AT_ONCE, at)
  }
}

const limited = (value: number, most: number): number => Math.min(most, Math.max(0, value))
