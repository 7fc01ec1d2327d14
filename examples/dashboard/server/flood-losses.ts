import type { QueryEvent, UserEvent } from 'serfx'

/** An agent only drops events if this many wait for a stream. Source: agent/ipc_event_stream.go, `newEventStream`. */
const QUEUE = 512
/** Events that arrive within this time count as one flood, in ms. */
const WINDOW = 2_000
/** This share of the ltimes may be missing without a loss, because some events are still on their way or coalesced. */
const TOLERANCE = 0.01

/**
 * Notices from their ltimes that user events of a flood are missing. The agent logs each event that it drops, but the
 * rest of the flood can push those lines out of its log before the next visit.
 */
export class FloodLosses {
  #recent: { at: number; ltime: number }[] = []

  /** Adds events that the stream has just delivered, and returns whether some of the recent ones are missing. */
  add(events: readonly (UserEvent | QueryEvent)[]): boolean {
    const at = Date.now()
    // Coalescing and the filters of queries leave out ltimes on purpose.
    const added = events.filter((event) => event.type === 'user' && !event.coalesce)
    this.#recent = [
      ...this.#recent.filter((event) => at - event.at < WINDOW),
      ...added.map(({ ltime }) => ({ at, ltime })),
    ]
    const count = this.#recent.length
    const lowest = this.#recent.reduce((lowest, { ltime }) => Math.min(lowest, ltime), Infinity)
    const highest = this.#recent.reduce((highest, { ltime }) => Math.max(highest, ltime), 0)
    return count > QUEUE && highest - lowest + 1 > count * (1 + TOLERANCE)
  }
}
