/**
 * An event may be sent without asking the agent only if the token bucket for bursts has a token, or if the leaky
 * buckets for flows hold less than 2 s of gossip.
 */
import type { Clock } from '../../support/clock'

// Each of these limits is a little above the manual's, so that a program which aims at that one is not refused.

/** The token bucket has one token for each event of any size, and gains five a second. */
const MAX_TOKENS = 120
const TOKENS_PER_MS = 5 / 1_000

/**
 * How fast the leaky bucket for bytes drains. Gossip carries a packet of 1,400 bytes every 200 ms, or 7 kB a second.
 * Nodes already miss some events at that rate, so the limit is lower. Source: memberlist/config.go, `DefaultLANConfig`.
 */
const BYTES_PER_MS = 5.25
/**
 * How fast the leaky bucket for the number of events drains. Far beyond 50 small events a second, the periodic sync of
 * the latest 512 no longer repairs what gossip misses.
 */
export const EVENTS_PER_MS = 52.5 / 1_000
/** A flow may have a backlog of this many ms, as when its sender catches up after a pause. */
export const ALLOWED_BACKLOG = 2_000
/** Gossip carries a full queue within this many ms. A lone agent accepts far more, which must not count for hours. */
export const MAX_BACKLOG = 30_000

/**
 * For how many ms after a refusal no flow is allowed. Otherwise several clients that retry their batches would each add
 * a flow to the full queue. Further refusals do not extend it, so that a steady sender recovers.
 */
const PAUSE_AFTER_REFUSAL = 30_000

/**
 * Allows a small burst, or a steady flow that gossip keeps up with. The agent's queue cannot tell such a flow from a
 * flood, because it also counts events that have arrived and wait to be repeated.
 */
export class EventAllowance {
  /** How many events have been counted. */
  sent = 0
  private tokens = MAX_TOKENS
  /** The levels of the two leaky buckets: how many ms gossip needs for the events so far. */
  private backlogBySize = 0
  private backlogByNumber = 0
  /** How many ms of the pause after a refusal are left. */
  private pause = 0
  private updatedAt = 0

  constructor(private readonly clock: Clock) {}

  /** @param unconfirmed How many events wait for a connection or a reply. The agent may get them all at once. */
  allowsEvent(unconfirmed: number): boolean {
    this.update()
    return this.tokens >= 1 || this.allowsFlow(unconfirmed)
  }

  /** Whether the sender has used a quarter of its tokens, and keeps to the limits of a flow. */
  isInFlow(unconfirmed: number): boolean {
    return this.tokens < MAX_TOKENS * 0.75 && this.allowsFlow(unconfirmed)
  }

  count(bytes: number): void {
    this.sent++
    if (this.tokens >= 1) this.tokens--
    this.backlogBySize = Math.min(MAX_BACKLOG, this.backlogBySize + bytes / BYTES_PER_MS)
    this.backlogByNumber = Math.min(MAX_BACKLOG, this.backlogByNumber + 1 / EVENTS_PER_MS)
  }

  /** Called when the agent's queue has this many free slots. */
  raiseTokensTo(freeSlots: number): void {
    this.update()
    this.tokens = Math.max(this.tokens, freeSlots)
  }

  /** Called when the events of all senders have had this backlog at the time `at`. */
  raiseBacklogTo(backlog: number, at: number): void {
    this.update()
    this.backlogByNumber = Math.max(this.backlogByNumber, backlog - (this.updatedAt - at))
  }

  pauseFlow(): void {
    this.update()
    this.pause ||= PAUSE_AFTER_REFUSAL
  }

  private allowsFlow(unconfirmed: number): boolean {
    const backlog = Math.max(this.backlogBySize, this.backlogByNumber, unconfirmed / EVENTS_PER_MS)
    return this.pause === 0 && backlog < ALLOWED_BACKLOG
  }

  /** Refills the token bucket, and drains the leaky buckets. */
  private update(): void {
    const now = this.clock.now()
    const elapsed = Math.max(0, now - this.updatedAt) // Fake timers can turn the clock back.
    this.updatedAt = now
    this.tokens = Math.min(MAX_TOKENS, this.tokens + elapsed * TOKENS_PER_MS)
    this.pause = Math.max(0, this.pause - elapsed)
    this.backlogBySize = Math.max(0, this.backlogBySize - elapsed)
    this.backlogByNumber = Math.max(0, this.backlogByNumber - elapsed)
  }
}

const allowances = new WeakMap<Clock, Map<string, EventAllowance>>()

/**
 * The allowance for the first event of each client, because a loop may make a new client for every event. If clients
 * shared more, the flood of one would refuse the rare event of another, and one test could fail the next.
 */
export function allowanceOfNewClients(address: string, clock: Clock): EventAllowance {
  return allowances
    .getOrInsert(clock, new Map())
    .getOrInsertComputed(address, () => new EventAllowance(clock))
}
