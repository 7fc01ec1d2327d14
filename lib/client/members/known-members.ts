import { type Observable, pairwise } from 'rxjs'
import { type Member, sameMember } from '../../members/member'
import type { Clock } from '../../support/clock'
import type { ClientStatus } from '../status'

export type Members = ReadonlyMap<string, Member>

/** The default of the option `rejoinGrace`, in ms. */
export const REJOIN_GRACE = 10_000
/** For how long after its last subscriber a list still counts as current, in ms. */
const STAYS_CURRENT = 5_000

/**
 * The members that the agent has listed last. `membership()` and `lookup` share this memory, and it outlives their
 * subscribers and the connection.
 *
 * An agent that has restarted lists only itself until it has rejoined its cluster. So if the list was current when the
 * connection was lost, its alive members are *unconfirmed* until the agent lists them again, and are kept for a grace
 * period.
 */
export class KnownMembers {
  /** For `lookup`: the members from before a restart, of any age, for as long as the agent is alone. */
  private beforeRestart: Members | undefined
  /** For `lookup`: the members at the latest `publish`, with the default grace period. */
  private published: Members | undefined
  /** Including the unconfirmed ones. `undefined` before the first list. */
  private members: Members | undefined
  private unconfirmed = new Set<string>()
  /** `members` without the unconfirmed ones. It is kept, because `lookup` works out the host names of each new map. */
  private confirmed: Members | undefined
  /** Replaces `unconfirmed` when the first list of a connection arrives, so that no member is dropped before that. */
  private toConfirm: Set<string> | undefined
  private followers = 0
  /** Times of the clock. `disconnectedAt` is `Infinity` while there is a connection. */
  private followedAt = -Infinity
  private reconnectedAt = -Infinity
  private disconnectedAt = Infinity
  /** Whether the list was current when the previous connection ended. */
  private wasCurrent = false
  /** Whether the previous connection was lost, and not closed for lack of use. */
  private wasLost = false
  /** Subscribers may choose different periods, and the memory must serve all of them. */
  private longestGrace = REJOIN_GRACE

  constructor(
    status$: Observable<ClientStatus>,
    private readonly clock: Clock,
  ) {
    status$.pipe(pairwise()).subscribe(([before, status]) => {
      if (before === 'ready') this.onDisconnected(status === 'reconnecting')
      else if (status === 'ready') this.onConnected()
    })
  }

  /** Called by whoever keeps the list up to date from now on. Returns a function to call when that ends. */
  follow(): () => void {
    this.followers++
    return () => {
      this.followers--
      this.followedAt = this.clock.now()
    }
  }

  /** The members, with the unconfirmed ones for the first `grace` ms after a reconnect. */
  current(grace: number): Members | undefined {
    const { members, unconfirmed } = this
    this.longestGrace = Math.max(this.longestGrace, grace)
    if (!members || unconfirmed.size === 0 || this.graceLeft(grace) > 0) return members
    return (this.confirmed ??= new Map([...members].filter(([name]) => !unconfirmed.has(name))))
  }

  /**
   * Returns `current(grace)` for a subscriber, and brings `lookup` up to date. If `lookup` went by the clock instead,
   * it would drop a member at the end of the grace period, just before the list arrives that confirms it.
   */
  publish(grace: number): Members | undefined {
    this.published = this.current(REJOIN_GRACE)
    return this.current(grace)
  }

  /** The members in which `lookup` searches. `undefined` before the first list. */
  forLookup(): Members | undefined {
    return this.beforeRestart ?? this.published
  }

  /** How many ms of a grace period remain. The time stands still while there is no connection. */
  graceLeft(grace: number): number {
    return this.reconnectedAt + grace - Math.min(this.clock.now(), this.disconnectedAt)
  }

  /** Takes over the agent's list. The map stays the same object if nothing has changed. */
  update(listed: readonly Member[]): void {
    this.updateBeforeRestart(listed)
    this.unconfirmed = this.toConfirm ?? this.unconfirmed
    this.toConfirm = undefined
    const { members = new Map<string, Member>(), unconfirmed } = this
    if (this.graceLeft(this.longestGrace) <= 0) unconfirmed.clear()
    if (unconfirmed.size > 0) for (const { name } of listed) unconfirmed.delete(name)
    const changed = listed.filter((member) => {
      const before = members.get(member.name)
      return !before || !sameMember(before, member)
    })
    if (changed.length > 0 || !hasSameNames(this.confirmed, listed)) this.confirmed = undefined
    const size = listed.length + unconfirmed.size
    if (this.members && changed.length === 0 && members.size === size) return

    // Each member keeps its place in the map, because an agent lists them in a different order each time.
    const next = new Map(members)
    for (const member of changed) next.set(member.name, member)
    if (next.size > size) {
      const names = new Set(listed.map(({ name }) => name))
      for (const name of next.keys()) if (!names.has(name) && !unconfirmed.has(name)) next.delete(name)
    }
    this.members = next
  }

  /** The map stays the same object if it can, because `lookup` works out the host names of each new one. */
  private updateBeforeRestart(listed: readonly Member[]): void {
    const [self] = listed
    if (!this.beforeRestart || !self || listed.length > 1) {
      this.beforeRestart = undefined
      return
    }
    const before = this.beforeRestart.get(self.name)
    if (!before || !sameMember(before, self))
      this.beforeRestart = new Map(this.beforeRestart).set(self.name, self)
  }

  private onDisconnected(isLoss: boolean): void {
    this.disconnectedAt = this.clock.now()
    this.wasCurrent = this.followers > 0 || this.disconnectedAt - this.followedAt <= STAYS_CURRENT
    this.wasLost = isLoss
  }

  private onConnected(): void {
    const members = this.current(this.longestGrace)
    this.disconnectedAt = Infinity
    if (!members) return
    this.members = members
    const alive = [...members.values()].filter(({ status }) => status === 'alive')
    this.toConfirm = new Set(this.wasCurrent ? alive.map(({ name }) => name) : [])
    // Without a subscriber, the client might never read a list. Members must not expire in the meantime.
    if (!this.wasCurrent) this.unconfirmed.clear()
    this.reconnectedAt = this.clock.now()
    // An unused client does not notice a restart. If several members are gone at once, it assumes one, although they
    // may also have been pruned.
    if (this.wasLost || this.wasCurrent || alive.length > 2) this.beforeRestart ??= members
  }
}

function hasSameNames(members: Members | undefined, listed: readonly Member[]): boolean {
  return members?.size === listed.length && listed.every(({ name }) => members.has(name))
}
