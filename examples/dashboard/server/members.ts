import type { Member } from 'serfx'
import { lastStatus, type ShownMember } from '../state'

/** How long an unknown member stays, in ms: a day, as a failed one in Serf (serf/config.go, `ReconnectTimeout`). */
const UNKNOWN_KEPT = 86_400_000

/**
 * Adds to each listed member since when it has its status. Members that are no longer listed can stay, as `unknown`.
 * @param first Whether this is the first list of an agent that has just been connected. Then nobody saw when a status
 *   changed. A missing member becomes `unknown`, because an agent that restarts forgets which members had failed.
 * @param heardBefore When an agent last answered before this one was connected.
 */
export function shownMembers(
  before: readonly ShownMember[],
  listed: ReadonlyMap<string, Member>,
  first: boolean,
  heardBefore: number | undefined,
): ShownMember[] {
  const now = Date.now()
  const known = new Map(before.map((member) => [member.name, member]))
  const members = Array.from(listed.values(), (member): ShownMember => {
    const same = known.get(member.name)
    const { since, sinceAtLeast } =
      same && lastStatus(same) === member.status ? same : { since: now, sinceAtLeast: first }
    const roundTrip = member.status === 'alive' ? same?.roundTrip : undefined
    return { ...member, since, sinceAtLeast, roundTrip }
  })
  const missing = before.filter(({ name }) => !listed.has(name))
  return [
    ...members,
    ...missing.filter(({ status }) => status === 'unknown'),
    ...missing
      .filter(({ status }) => first && status !== 'left' && status !== 'unknown')
      .map((member): ShownMember => ({
        ...member,
        status: 'unknown',
        lastListed: { status: member.status, at: heardBefore ?? now },
        roundTrip: undefined,
      })),
  ].filter((member) => !isExpired(member))
}

export const isExpired = ({ lastListed }: ShownMember): boolean =>
  lastListed !== undefined && lastListed.at < Date.now() - UNKNOWN_KEPT
