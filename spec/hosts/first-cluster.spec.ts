import {
  agentOf,
  type Config,
  serfMembers,
  spawnAgent,
  startAgent,
  startAgentAlone,
  startCluster,
  stopAgent,
} from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromPage } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** The setting that the page advises for a machine without a private address. */
const withAddress = (address: string) => ({
  [fromPage('production.md', /no private address, set `(\w+)`/)]: address,
})

/** Runs the `serf` command of step 5 that this pattern finds, and returns its output. */
async function run(host: Host, pattern: RegExp): Promise<string> {
  const command = host.serf(...fromPage('production.md', pattern).split(' '))
  await command.ended()
  return command.stdout
}

/** Follows step 5 on this host, and returns the numbers of the hosts that fail each of its checks. */
async function check({ hosts }: Network, host: Host) {
  const members = await run(host, /`serf ([^`]+)` should list all your machines as `alive`/)
  const reachability = () => run(host, /`serf ([^`]+)` should not miss the same one in two runs/)
  const runs = [await reachability(), await reachability()]
  // A run that has not started would seem to miss nobody.
  for (const text of runs) expect(text).toContain('Starting reachability test')

  const isAlive = ({ name }: Host) => new RegExp(`^${name} +\\S+ +alive\\b`, 'm').test(members)
  // `serf reachability` prints only the names of missing nodes after this heading (command/reachability.go).
  const isMissed = ({ name }: Host) =>
    runs.every((text) => text.split('Missing acks from:')[1]?.includes(name))
  return {
    notAlive: hosts.filter((other) => !isAlive(other)).map(({ number }) => number),
    missed: hosts.filter(isMissed).map(({ number }) => number),
  }
}

async function untilCheckPasses(network: Network): Promise<void> {
  for (const host of network.hosts)
    await eventually(async () => expect(await check(network, host)).toEqual({ notAlive: [], missed: [] }))
}

async function block(host: Host, protocol: 'tcp' | 'udp'): Promise<void> {
  const port = fromPage('production.md', /Open port (\d+)/)
  const commands = [
    'add table inet firewall',
    'add chain inet firewall input { type filter hook input priority 0; }',
    `add rule inet firewall input iifname eth0 ${protocol} dport ${port} drop`,
  ]
  await host.run(['nft', commands.join('; ')]).succeeded()
}

/** Restarts this host's agent. It throws unless step 5 asks for that, and for a check on the same host. */
async function restart(network: Network, host: Host, config?: Config): Promise<void> {
  fromPage('production.md', /(restart the agents) one by one, and repeat the check on each restarted machine/)
  // An agent exits after 3 s even if its leave is not complete (agent/command.go, `gracefulTimeout`). The others would
  // then still probe it, and find the new agent.
  const others = network.hosts.filter((other) => other !== host)
  await stopAgent(host, others)
  await startAgent(network, host, config)
}

it.concurrent('with only a public address, an agent exits unless it has bind', async () => {
  await using network = await Network.start(2, 'public')
  const agent = spawnAgent(network, network.host(1))
  await agent.printed(/no private IP address found/i)
  expect(await agent.ended()).toBe(1)

  for (const host of network.hosts) await startAgent(network, host, withAddress(host.address))
  await untilCheckPasses(network)
})

it.concurrent('with an IPv6 address in bind, an agent exits unless it is in brackets', async () => {
  expect(fromPage('production.md', /IPv6 addresses need (\w+)/)).toBe('brackets')
  await using network = await Network.start(2, 6)
  const agent = spawnAgent(network, network.host(1), withAddress(network.host(1).address))
  await agent.printed(/invalid bind address/i)
  expect(await agent.ended()).toBe(1)

  for (const host of network.hosts) await startAgent(network, host, withAddress(`[${host.address}]`))
  await untilCheckPasses(network)
})

it.concurrent('with UDP blocked, all members are alive, but the check misses one on both sides', async () => {
  await using network = await Network.start(2, 'public')
  const [open, blocked] = [network.host(1), network.host(2)]
  await block(blocked, 'udp')
  await startAgent(network, open, withAddress(open.address))
  const agent = await startAgent(network, blocked, withAddress(blocked.address))

  await eventually(async () => expect(await check(network, open)).toEqual({ notAlive: [], missed: [2] }))
  await eventually(async () => expect(await check(network, blocked)).toEqual({ notAlive: [], missed: [1] }))
  await agent.printed('network may be misconfigured')
})

it.concurrent(
  'with another keyring, an agent misses nobody, but the check shows that it is alone',
  async () => {
    await using network = await Network.start(2, 'public')
    const [first, alone] = [network.host(1), network.host(2)]
    await startAgent(network, first, withAddress(first.address))
    const agent = await startAgentAlone(network, alone, withAddress(alone.address))

    await agent.printed(/no installed keys could decrypt/i)
    await eventually(async () => expect(await check(network, alone)).toEqual({ notAlive: [1], missed: [] }))
  },
)

it.concurrent('with an empty retry_join, the check only fails once that agent has restarted', async () => {
  await using network = await Network.start(2)
  const [first, second] = [network.host(1), network.host(2)]
  await startAgent(network, first, { retry_join: [] })
  await startAgent(network, second)
  await untilCheckPasses(network)

  await restart(network, first, { retry_join: [] })
  expect(await check(network, first)).toEqual({ notAlive: [2], missed: [] })
  // An agent keeps trying to reach failed members, but not those that have left (serf/serf.go, `reconnect`).
  expect(await serfMembers(second)).toMatchObject([{ status: 'left' }, { status: 'alive' }])
})

it.concurrent('with TCP blocked on one host, the check only fails once the other has restarted', async () => {
  await using network = await Network.start(2)
  const [open, blocked] = [network.host(1), network.host(2)]
  await block(blocked, 'tcp')
  for (const host of network.hosts) await startAgent(network, host)
  await untilCheckPasses(network)

  await restart(network, open)
  await agentOf(open).printed('Join failed')
  expect(await check(network, open)).toEqual({ notAlive: [2], missed: [] })
})

it.concurrent('in a correctly configured cluster, the check passes again after each restart', async () => {
  await using network = await startCluster(2)
  for (const host of network.hosts) {
    await restart(network, host)
    await untilCheckPasses(network)
  }
})
