import type { Observable } from 'rxjs'
import type { Channel } from '../../connection/channel'
import type { Timer } from '../../support/clock'
import { nextTurn } from '../../support/next-turn'
import { getCoordinateCall } from '../../protocol/calls/agent'
import { agentSilent } from '../client-errors'

const PING = getCoordinateCall('ping')
const NO_LIMIT = 0

/** Sends the cheapest command: the agent looks up one node, which need not exist. */
export const ping = (channel: Channel): Observable<unknown> => channel.run(PING, NO_LIMIT)

/** In ms. This is more than the 6 s for which an agent is silent while it prunes a live member. */
const DEFAULT_INTERVAL = 7_000

/**
 * Ends a connection that has died without a sign, for example because a NAT has forgotten it. TCP itself would only
 * notice after a quarter of an hour. This checks the connection after each interval of silence. If a command then waits
 * for its reply, and nothing arrives for another interval, the connection counts as lost. With the option `heartbeat`,
 * each check sends a ping, so that there is always a command that waits.
 */
export function watchForSilence(channel: Channel, heartbeat: number): void {
  const { clock } = channel
  const interval = heartbeat || DEFAULT_INTERVAL
  let timer: Timer | undefined
  /** @param waitingSince The time of the previous check, if a command was waiting for its reply then. */
  const check = (waitingSince = -Infinity): void => {
    if (channel.closed) return
    const now = clock.now()
    const { lastReadAt = 0 } = channel
    const silence = now - lastReadAt
    if (lastReadAt < waitingSince) channel.lose(agentSilent(channel.address, silence))
    else if (silence < interval) checkAfter(interval - silence)
    else if (heartbeat > 0 || channel.unanswered) {
      // In the write queue, the ping could wait through a block, which would use up the agent's time to reply.
      if (heartbeat > 0) channel.sendNow(PING)
      checkAfter(interval, now)
    } else checkAfter(interval)
  }
  const checkAfter = (delay: number, waitingSince?: number): void => {
    // If the process was busy, a reply may have arrived that Node has not read yet. Node reads it before the next turn.
    timer = clock.after(delay, () => nextTurn(() => check(waitingSince)))
  }
  check()
  channel.closed$.subscribe(() => timer?.cancel())
}
