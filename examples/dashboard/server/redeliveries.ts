import { isDeepStrictEqual } from 'node:util'
import type { ShownEvent } from '../state'

type UserEvent = Omit<ShownEvent, 'id'> & { ltime: number }

/** Recognizes the old user events that Serf delivers again after an agent has restarted. */
export class Redeliveries {
  /** The ltime of the next user event, as far as the dashboard knows. */
  #nextLtime = 0
  /** The ltime that the next user event was known to have when the agent was connected. */
  #oldBelow = 0

  /**
   * @param agentLtime The ltime that the agent's next user event will have.
   * @param earlier Newest first, with the stored history. After a reboot, nothing else has the cluster's ltime.
   */
  setAgentLtime(agentLtime: number, isNewConnection: boolean, earlier: readonly ShownEvent[]): void {
    this.#nextLtime = Math.max(this.#nextLtime, agentLtime)
    if (isNewConnection) this.#oldBelow = Math.max(this.#nextLtime, ltimeAfter(earlier))
  }

  /** Returns the event, marked if it is an old one. */
  mark(event: UserEvent, agentLtime: number, earlier: readonly ShownEvent[]): UserEvent {
    const { names, ltime, payload } = event
    this.#nextLtime = Math.max(this.#nextLtime, ltime + 1)
    // After a restart of all agents, the ltime begins at 1 again, and the events are new.
    if (ltime >= this.#oldBelow || agentLtime < this.#oldBelow) return event
    const known = earlier.filter((other) => other.type === 'user' && other.ltime === ltime)
    const same = known.find(
      (other) => other.names[0] === names[0] && isDeepStrictEqual(other.payload, payload),
    )
    // If the dashboard has other events of that ltime, but not this one, the event is new after all.
    if (known.length > 0 && !same) return event
    return { ...event, redelivered: true, firstAt: same?.firstAt ?? same?.at }
  }
}

/**
 * The ltime that follows the user events of the last connection that had any. Older ones do not count, because all
 * agents may have restarted since, and begun at 1 again.
 */
function ltimeAfter(newestFirst: readonly ShownEvent[]): number {
  let next = 0
  for (const { type, ltime, completeUntil } of newestFirst) {
    const beginsConnection = completeUntil !== undefined
    if (beginsConnection && next > 0) break
    if (type === 'user' && ltime !== undefined && ltime >= next) next = ltime + 1
  }
  return next
}
