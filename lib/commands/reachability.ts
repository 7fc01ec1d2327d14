import { distinct, EMPTY, filter, map, switchMap, takeWhile, toArray } from 'rxjs'
import { checkOneOf, withDefaults } from '../support/arguments'
import type { Steps } from '../protocol/call'
import { queryCall } from '../protocol/calls/queries'
import { audienceOf } from './audience'

/** How long `reachability` waits. */
export interface ReachabilityOptions {
  /** Milliseconds until the agent stops accepting acks. Default: chosen by the agent, as for a query. */
  timeout?: number | undefined
  /**
   * `'everyone'` (the default) emits as soon as every alive member has acked. `'deadline'` always waits until the
   * deadline, as `serf reachability` does, so that `unexpected` is complete.
   */
  until?: 'everyone' | 'deadline' | undefined
}

/** The nodes of the cluster that answer and those that do not, sorted by name. */
export interface Reachability {
  /** The alive members that have acked. */
  readonly reached: readonly string[]
  /** The alive members that have not acked. */
  readonly silent: readonly string[]
  /** Nodes that have acked although the agent does not list them as alive. Only complete with `until: 'deadline'`. */
  readonly unexpected: readonly string[]
}

/** See `Commands.reachability`. */
export function reachabilityOf(options: ReachabilityOptions = {}): Steps<Reachability> {
  const defaults = { timeout: undefined, until: 'everyone' } as const
  const { timeout, until } = withDefaults(options, defaults, 'the options of reachability')
  const untilDeadline = checkOneOf(until, ['everyone', 'deadline'], 'the option until') === 'deadline'
  const ping = queryCall('_serf_ping', undefined, { requestAck: true, timeout })
  const findAudience = audienceOf({})
  return (run) =>
    findAudience(run).pipe(
      switchMap(({ asked: alive }) => {
        const silent = new Set(alive)
        const isOver = (): boolean => silent.size === 0 && !untilDeadline
        return (isOver() ? EMPTY : run(ping)).pipe(
          filter(({ type }) => type === 'ack'),
          map(({ from }) => from),
          distinct(),
          takeWhile((name) => {
            silent.delete(name)
            return !isOver()
          }, /* inclusive */ true),
          toArray(),
          map((acked) => {
            const listed = new Set(alive)
            return {
              reached: alive.filter((name) => !silent.has(name)),
              silent: [...silent],
              unexpected: acked.filter((name) => !listed.has(name)).sort(),
            }
          }),
        )
      }),
    )
}
