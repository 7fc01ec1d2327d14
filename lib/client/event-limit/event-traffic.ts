/**
 * After each sample of the agent's Lamport clock, a fast sender's backlog is at least that of all senders together,
 * less the 2 s that the others may be ahead.
 */
import type { Subscription } from 'rxjs'
import { statsCall } from '../../protocol/calls/agent'
import type { Dispatcher } from '../running/dispatcher'
import type { OperationParts } from '../running/operation'
import { ALLOWED_BACKLOG, type EventAllowance, EVENTS_PER_MS, MAX_BACKLOG } from './event-allowance'

/** A flow samples the Lamport clock after this many of its own events. */
const SAMPLE_EVERY = 20
/**
 * A sender is fast if it needs at most this many ms for those events, which makes about 30 a second. A slower one is
 * not the cause of a flood, and must not be refused because of one.
 */
const FAST_WITHIN = 700
/** After a long enough pause, 100 events at once do not make a sender fast. */
const MAX_PACE_TOKENS = 5 * FAST_WITHIN
/** After a pause of this many ms, the allowance for bursts covers such events, so the pace is measured anew. */
const IDLE_AFTER = 20_000
/** One sample adds at most this many ms, so that another sender's single burst does not count as a flood. */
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
  /** The level of a leaky bucket: how many ms gossip needs for the events of all senders, going by their number. */
  private backlog = 0
  /** A token bucket that gains one token each ms, and loses `FAST_WITHIN` at each sample. A fast sender empties it. */
  private paceTokens = 0

  constructor(
    private readonly parts: OperationParts,
    private readonly dispatcher: Dispatcher,
    private readonly allowance: EventAllowance,
  ) {}

  /** Called before each event. Returns the request, if it has sent one. No event waits for it or fails with it. */
  sampleIfDue(): Subscription | undefined {
    const { allowance, dispatcher, parts } = this
    if (allowance.sent % SAMPLE_EVERY !== 0) return undefined
    const unconfirmed = parts.users.countOf('event')
    // Behind many unconfirmed events, the reply would come too late.
    if (unconfirmed >= SAMPLE_EVERY || !allowance.isInFlow(unconfirmed)) return undefined
    const at = parts.clock.now()
    return dispatcher.run(statsCall()).subscribe({
      next: ({ serf }) => this.onSample(Number(serf['event_time']) || 0, at),
      error: () => undefined,
    })
  }

  /** @param at When the agent was asked for its `ltime`. */
  private onSample(ltime: number, at: number): void {
    const elapsed = at - this.latest.at
    const excess = (ltime - this.latest.ltime) / EVENTS_PER_MS - elapsed
    this.latest = { at, ltime }
    this.backlog = excess > JUMP ? 0 : limited(this.backlog + Math.min(LARGEST_STEP, excess), MAX_BACKLOG)
    const wasIdle = elapsed > IDLE_AFTER
    this.paceTokens = wasIdle ? 0 : limited(this.paceTokens + elapsed - FAST_WITHIN, MAX_PACE_TOKENS)
    const isFast = !wasIdle && this.paceTokens === 0
    if (isFast) this.allowance.raiseBacklogTo(this.backlog - ALLOWED_BACKLOG, at)
  }
}

const limited = (value: number, most: number): number => Math.min(most, Math.max(0, value))
