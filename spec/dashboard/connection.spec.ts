import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { distinct, exhaustMap, interval, takeUntil } from 'rxjs'
import { TestAgent } from 'serfx/testing'
import type { Dashboard } from '../../examples/dashboard/server/dashboard'
import { startCluster } from '../support/agents/cluster'
import { PRUNE_DEADLINE, pruneDuringEvents } from '../support/agents/prune'
import { SerfAgent } from '../support/agents/serf-agent'
import { serf } from '../support/agents/serf-command'
import { valuesOf } from '../support/observe/values'
import { block } from '../support/time/blocked'
import { until } from '../support/time/until'
import { API, connected, dashboardOf, gapsOf, userEventsOf, WEB_1 } from './dashboard'
import { proxyOf } from './proxy'
import { slowTunnelTo } from './slow-tunnel'
import { withinSeconds } from './within-seconds'

jest.setTimeout(PRUNE_DEADLINE + 60_000)

const webServers = (length: number) => Array.from({ length }, (_, index) => ({ name: `web-${index + 1}` }))

/** Asks for `/healthz` until `work` has ended, and returns each status that it has seen. */
function statusesDuring({ url }: Dashboard, work: Promise<unknown>): Promise<number[]> {
  const ticks$ = interval(100).pipe(takeUntil(work))
  const status = async () => (await fetch(`${url}healthz`, { method: 'HEAD' })).status
  return valuesOf(ticks$.pipe(exhaustMap(status), distinct()), PRUNE_DEADLINE)
}

it.concurrent.each([
  // The limit is below the 10 s after which the commands for the log time out.
  ['within seconds if nothing arrives', false, 6],
  ['after a minute if only the log arrives', true, 90],
])('the next agent takes over %s', async (_when, logArrives, seconds) => {
  const agents = await startCluster({ name: API }, { name: WEB_1 })
  await using first = agents[0]
  await using second = agents[1]
  if (!first || !second) throw new Error('no agents')
  const ofLog = new Set<Socket>()
  let isBroken = false
  using proxy = await proxyOf(first, (chunk, to, isRequest) => {
    if (isRequest && chunk.includes('monitor')) ofLog.add(to)
    const isLost = isBroken && (!logArrives || (isRequest && !ofLog.has(to)))
    if (!isLost) to.write(chunk)
  })
  await using dashboard = await connected([proxy, second])
  const attempts = jest.spyOn(dashboard.cluster, 'setConnecting')
  isBroken = true
  await withinSeconds(seconds, 'it tries the next agent', () => attempts.mock.calls.length > 0)
  await until('the failover', () => dashboard.cluster.state.health?.name === WEB_1)
  expect(attempts).toHaveBeenCalledTimes(1)
  expect(gapsOf(dashboard)).toEqual(['replaced'])
  expect(dashboard.cluster.state.agents[0]?.problem?.error).toBe('does not answer')
})

// Before Serf 0.11.0, the agent is blocked for 6 s by each prune, and can crash if a stream ends meanwhile.
it.concurrent.each([
  ['a live member is pruned', 1, []],
  ['a live member is pruned beside a script for all events', 1, ['exit 0']],
  ['eight live members are pruned at once', 8, []],
])('stays connected, and counts every event, while %s', async (_when, count, event_handlers) => {
  const [first, second, ...retired] = await startCluster(
    { name: API, config: { event_handlers } },
    { name: WEB_1 },
    ...webServers(count),
  )
  await using agent = first
  await using survivor = second
  if (!agent || !survivor) throw new Error('no agents')
  await using dashboard = await connected(agent)

  const pruning = pruneDuringEvents(agent, retired)
  expect(await statusesDuring(dashboard, pruning)).toEqual([200])
  const sent = await pruning
  await until('all events', () => userEventsOf(dashboard) >= sent)
  const names = () => dashboard.cluster.state.members.map(({ name }) => name).sort()
  await until('the members are gone', () => names().length === 2)
  expect([userEventsOf(dashboard), gapsOf(dashboard), names()]).toEqual([sent, [], [API, WEB_1]])
  agent.expectAlive()
})

it.concurrent.each([
  ['a large reply', 'Members', 0],
  ['a burst of events', 'Coalesce', 500],
])('stays connected while %s comes slowly through a tunnel with one queue', async (_what, text, burst) => {
  await using agent = await TestAgent.start({ name: API, members: webServers(200) })
  using tunnel = await slowTunnelTo(agent)
  await using dashboard = await connected(tunnel)

  // The dashboard reads the list of members every 5 s, and gives up after 4 s of silence.
  const congestion = tunnel.congest({ at: text, duration: 6_000, oneQueue: true })
  for (let count = 0; count < burst; count++) agent.userEvent('purge', `${count}`, { coalesce: false })
  expect(await statusesDuring(dashboard, congestion)).toEqual([200])
  // The log has had to wait too.
  expect(await congestion).toBe(2)
  agent.userEvent('afterwards', '', { coalesce: false })
  await until('all events', () => userEventsOf(dashboard) > burst)
  expect([userEventsOf(dashboard), gapsOf(dashboard)]).toEqual([burst + 1, []])
})

it.concurrent('stays connected while the events that an agent has held back come slowly', async () => {
  await using agent = await TestAgent.start({ name: API })
  using tunnel = await slowTunnelTo(agent)
  await using dashboard = await connected(tunnel)
  // As after a prune, only the log has arrived for a while. The events then take longer than a reply may usually wait.
  const congestion = tunnel.congest({ at: 'Coalesce', silence: 12_000, duration: 26_000, oneQueue: false })
  for (let count = 0; count < 500; count++) agent.userEvent('purge', `${count}`, { coalesce: false })
  expect(await statusesDuring(dashboard, congestion)).toEqual([200])
  await until('all events', () => userEventsOf(dashboard) === 500)
  expect(gapsOf(dashboard)).toEqual([])
})

it.concurrent('reconnects and shows a gap if a slow link cannot keep up with the events', async () => {
  await using agent = await TestAgent.start({ name: API, members: webServers(2) })
  using tunnel = await slowTunnelTo(agent)
  await using dashboard = await connected(tunnel)
  void tunnel.congest({ at: 'Coalesce', duration: Infinity, oneQueue: false })
  for (let count = 0; count < 500; count++) agent.userEvent('purge', `${count}`, { coalesce: false })
  agent.fail('web-1')
  const { cluster } = dashboard
  await until('the failure', () => cluster.state.members.some(({ status }) => status === 'failed'), 40_000)
  expect(gapsOf(dashboard)).toEqual(['reconnected'])
})

it.concurrent.each<[string, (socket: Socket) => void, string]>([
  ['never answers', (socket) => socket.resume(), 'does not answer'],
  [
    'resets the connection',
    (socket) => socket.once('data', () => socket.resetAndDestroy()),
    'closed the connection',
  ],
])('names the cause if a service at the port %s', async (_what, serve, cause) => {
  await using server = createServer((socket) => serve(socket.on('error', () => undefined)))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  await using dashboard = await dashboardOf({ host: '127.0.0.1', port })
  await withinSeconds(20, 'the cause', () => dashboard.cluster.state.connection.error !== undefined)
  expect(dashboard.cluster.state.connection.error).toBe(`The agent at 127.0.0.1:${port} ${cause}`)
})

// Behind a load balancer, another connection can lead to an agent with other scripts.
it.concurrent('reads the list of scripts on the connection of its streams', async () => {
  await using agent = await SerfAgent.start({ name: API })
  const senders = new Set<Socket>()
  using proxy = await proxyOf(agent, (chunk, to, isRequest) => {
    if (isRequest && (chunk.includes('stats') || chunk.includes('stream'))) senders.add(to)
    to.write(chunk)
  })
  await using dashboard = await connected(proxy)
  await serf(agent, 'event', '-coalesce=false', 'deploy', 'v1')
  await until('the streamed event', () => dashboard.cluster.state.events.some(({ payload }) => payload))
  expect(senders.size).toBe(1)
})

it('does not count the time for which it was suspended as silence', async () => {
  await using agent = await SerfAgent.start({ name: API })
  await using dashboard = await connected(agent)
  block(5_000)
  await serf(agent, 'event', '-coalesce=false', 'deploy')
  await until('the event or a gap', () => userEventsOf(dashboard) > 0 || gapsOf(dashboard).length > 0)
  expect([userEventsOf(dashboard), gapsOf(dashboard)]).toEqual([1, []])
})
