/** Measures what an idle dashboard costs a real agent whose log is full: `npm run bench:dashboard`. It needs Linux. */
import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { concatMap, lastValueFrom, range } from 'rxjs'
import { connect } from 'serfx'
import { Cluster } from '../examples/dashboard/server/cluster'
import { followAgents } from '../examples/dashboard/server/follow-agents'
import { SerfAgent } from '../spec/support/agents/serf-agent'

const SECONDS = 30

/** In ns. The first field of `schedstat` is the time for which a thread has run. */
const processorTime = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`)
    .map((thread) => parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8')))
    .reduce((sum, time) => sum + time)

async function percentOfCore(pid: number): Promise<string> {
  const before = processorTime(pid)
  await sleep(SECONDS * 1_000)
  return ((processorTime(pid) - before) / SECONDS / 1e7).toFixed(2)
}

async function main(): Promise<void> {
  await using agent = await SerfAgent.start({ profile: 'lan', config: { event_handlers: ['true'] } })
  const host = `${agent.host}:${agent.port}`
  await lastValueFrom(
    connect({ host, authKey: '' }, ({ event }) => range(200).pipe(concatMap(() => event('deploy', 'v1')))),
  )
  await sleep(3_000)
  console.log(`the agent alone:    ${await percentOfCore(agent.pid)} % of a core`)
  const following = followAgents({ addresses: [host] }, new Cluster([], [host], { events: [], members: [] }))
  console.log(`with the dashboard: ${await percentOfCore(agent.pid)} % of a core`)
  following.unsubscribe()
}

void main()
