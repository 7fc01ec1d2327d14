import type { QueryEvent, UserEvent } from 'serfx'

/**
 * How many events an agent queues for a stream before it drops further ones. A flood that fits is not checked.
 * Source: agent/ipc_event_stream.go, `newEventStream`.
 */
const QUEUE = 512
/**
 * An agent discards an event whose ltime is at least this far behind its newest. Until then, a missing one can still
 * arrive. Source: serf/serf.go, `handleUserEvent`.
 */
const OVERTAKEN = 512
/** Events that arrive within this time count as one flood, in ms. */
const WINDOW = 2_000
/** This share of the ltimes may be missing without a loss, because coalesced events have ltimes too. */
const TOLERANCE = 0.01

/**
 * Estimates from their ltimes whether user events of a flood are missing. The agent logs each event that it drops, but
 * the rest of the flood can push those lines out of its log before the next visit. The estimate can be wrong either
 * way, because senders share ltimes, and coalescing leaves some out.
 */
export class FloodLosses {
  /** All events that have arrived with an ltime above `#forgotten`. */
  #recent: { at: number; ltime: number }[] = []
  #forgotten = 0

  /** Adds events that the stream has just delivered, and returns whether some of the recent ones seem lost. */
  add(events: readonly (UserEvent | QueryEvent)[]): boolean {
    const now = Date.now()
    // Coalescing and the filters of queries leave out ltimes on purpose.
    for (const event of events)
      if (event.type === 'user' && !event.coalesce) this.#recent.push({ at: now, ltime: event.ltime })
    for (const { at, ltime } of this.#recent)
      if (now - at >= WINDOW) this.#forgotten = Math.max(this.#forgotten, ltime)
    this.#recent = this.#recent.filter(({ ltime }) => ltime > this.#forgotten)
    if (this.#recent.length <= QUEUE) return false

    const ltimes = this.#recent.map(({ ltime }) => ltime)
    const lowest = ltimes.reduce((a, b) => Math.min(a, b))
    const lastOverdue = ltimes.reduce((a, b) => Math.max(a, b)) - OVERTAKEN
    const arrived = ltimes.filter((ltime) => ltime <= lastOverdue).length
    return lastOverdue - lowest + 1 - arrived > ltimes.length * TOLERANCE
  }
}
