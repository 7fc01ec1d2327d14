import { spawnAgent, startAgent, startAgentAlone } from '../support/hosts/cluster'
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

async function blockUdp(host: Host): Promise<void> {
  const port = fromPage('production.md', /Open port (\d+)/)
  const commands = [
    'add table inet firewall',
    'add chain inet firewall input { type filter hook input priority 0; }',
    `add rule inet firewall input iifname eth0 udp dport ${port} drop`,
  ]
  await host.run(['nft', commands.join('; ')]).succeeded()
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
  await blockUdp(blocked)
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
