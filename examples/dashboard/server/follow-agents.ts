import {
  catchError,
  defer,
  EMPTY,
  filter,
  map,
  merge,
  type Observable,
  repeat,
  share,
  type Subscription,
  takeUntil,
} from 'rxjs'
import { connect } from 'serfx'
import { nextAgent, seesBetter } from '../failover'
import type { Cluster } from './cluster'
import { every } from './every'
import { LogReader } from './log-reader'
import { readAgent } from './read-agent'

export interface AgentOptions {
  /** `host:port` of each agent, all of one cluster. serfx accepts this form as its option `host`. */
  addresses: readonly string[]
  /** The same for all. Default: none. */
  authKey?: string | undefined
}

/** The pause before an agent is tried again, in ms. Several agents are tried in turn, with shorter pauses. */
const RETRY_DELAY = 1_000
/** How often the dashboard checks which agents could take over, in ms. */
const CHECK_INTERVAL = 2_000
/** In ms. A dead agent must count as down before Serf lists it as failed, or else the page would report a split. */
const CHECK_TIMEOUT = 3_000
/** In a large outage, an agent that has not heard of it yet seems better for a moment. So it must stay better. */
const CHECKS_TO_SWITCH = 3

/** Reads the cluster through one agent at a time. Another one takes over if that agent is down or cut off. */
export function followAgents({ addresses, authKey = '' }: AgentOptions, cluster: Cluster): Subscription {
  const checks = addresses.map((address, index) => check(address, authKey, cluster).pipe(map(() => index)))
  /** Emits the index of each agent that has just answered. */
  const checked$ = addresses.length > 1 ? merge(...checks).pipe(share()) : EMPTY
  const logReader = new LogReader(cluster)
  let current = -1
  const followed$ = defer(() => {
    current = nextAgent(cluster.state.agents, current)
    const address = addresses[current] ?? ''
    // Only new answers count, because the last one of a frozen agent may describe a cluster that no longer exists.
    const leads = new Map<number, number>()
    const better$ = checked$.pipe(
      filter((index) => {
        const { agents } = cluster.state
        leads.set(index, seesBetter(agents[index], agents[current]) ? (leads.get(index) ?? 0) + 1 : 0)
        return leads.get(index) === CHECKS_TO_SWITCH
      }),
    )
    return readAgent(address, authKey, cluster, logReader).pipe(
      catchError((error: unknown) => {
        cluster.setDisconnected(address, error)
        return EMPTY
      }),
      takeUntil(better$),
    )
  }).pipe(repeat({ delay: RETRY_DELAY / addresses.length }))
  return merge(followed$, checked$).subscribe()
}

/** Emits each time the agent answers. The connection stays open, because the agent logs a line for each new one. */
const check = (address: string, authKey: string, cluster: Cluster): Observable<void> =>
  connect({ host: address, authKey, timeout: CHECK_TIMEOUT }, ({ stats }) =>
    every(CHECK_INTERVAL, stats),
  ).pipe(
    map((stats) => cluster.setAvailable(address, stats)),
    catchError((error: unknown) => {
      cluster.setUnavailable(address, error)
      return EMPTY
    }),
    repeat({ delay: CHECK_INTERVAL }),
  )
