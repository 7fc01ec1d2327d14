import { firedIn } from './log'

/** For how long old events are expected, in ms. Agents exchange their state about every 30 s, and scripts take time. */
const EXPECTED_FOR = 600_000
/** How soon an event is delivered after it was fired, in ms. Serf holds it back for up to 3 s, to coalesce it. */
const DELIVERED_WITHIN = 5_000

/**
 * Recognizes old user events in the log, where they have no ltime. A restarted agent gets them when it exchanges its
 * state with another one (serf/delegate.go, `MergeRemoteState`). An event is new if the log shows that it has just been
 * fired, or if it has advanced the agent's clock beyond the ltimes that the dashboard knew.
 */
export class LoggedRedeliveries {
  readonly #until = Date.now() + EXPECTED_FOR
  /** The events that have been fired, but not yet delivered. */
  #fired: { name: string; at: number }[] = []
  /** The ltime that the agent would have after the events that have counted as new. */
  #countedLtime: number

  /** @param oldBelow The highest ltime that the dashboard knew when it connected. */
  constructor(private readonly oldBelow: number) {
    this.#countedLtime = oldBelow
  }

  /**
   * Returns the old ones among the user events of these lines.
   * @param agentLtime The ltime that the agent's next user event will have.
   */
  oldAmong<E extends { name: string }>(
    events: readonly E[],
    lines: readonly string[],
    agentLtime: number,
  ): E[] {
    const now = Date.now()
    if (now > this.#until) return []
    this.#fired = [
      ...this.#fired.filter(({ at }) => now - at < DELIVERED_WITHIN),
      ...lines.flatMap((line) => firedIn(line) ?? []).map((name) => ({ name, at: now })),
    ]
    const others = events.filter(({ name }) => !this.#takeFired(name))
    // After a restart of all agents, the ltime begins at 1 again, and the events are new.
    if (agentLtime < this.oldBelow) return []
    const newByClock = Math.max(0, agentLtime - this.#countedLtime - (events.length - others.length))
    const old = others.slice(0, Math.max(0, others.length - newByClock))
    this.#countedLtime += events.length - old.length
    return old
  }

  #takeFired(name: string): boolean {
    const index = this.#fired.findIndex((fired) => fired.name === name)
    if (index >= 0) this.#fired.splice(index, 1)
    return index >= 0
  }
}
