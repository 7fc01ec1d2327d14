import { concatMap, count, interval, lastValueFrom, takeUntil } from 'rxjs'
import { connect } from 'serfx'
import { until } from '../time/until'
import { opened } from './opened'
import type { SerfAgent } from './serf-agent'

/** In ms. Before Serf 0.11.0, prunes take turns, and each takes 6 s. */
export const PRUNE_DEADLINE = 300_000

/**
 * Turns off some members, and prunes them all before the agent has noticed. Meanwhile, it fires five user events a
 * second there. Resolves with their number when the agent has dropped the members.
 */
export async function pruneDuringEvents(agent: SerfAgent, retired: readonly SerfAgent[]): Promise<number> {
  const options = { host: agent.host, port: agent.port, timeout: PRUNE_DEADLINE }
  using sender = await opened(agent, options)
  await Promise.all(retired.map((member) => member.stop()))
  // The broadcast of a prune can time out while the agent is blocked, so only its log shows the outcome.
  for (const { name } of retired)
    connect(options, ({ forceLeave }) => forceLeave(name, { prune: true })).subscribe({
      error: () => undefined,
    })

  const isDropped = ({ name }: SerfAgent) => agent.log.includes(`EventMemberReap (forced): ${name} `)
  const dropped = until(
    'the members are dropped',
    () => retired.every(isDropped) || !agent.alive,
    PRUNE_DEADLINE,
  )
  const ticks$ = interval(200).pipe(takeUntil(dropped))
  return await lastValueFrom(
    ticks$.pipe(
      concatMap((index) => sender.event('deploy', `v${index}`)),
      count(),
    ),
  )
}
