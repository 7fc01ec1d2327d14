import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { runAgent, untilRunning } from './agent-process'
import type { Child } from './child'
import { eventually } from './eventually'
import type { Family, Host } from './host'
import { fromManual, withPathsOf } from './manual'
import { Network } from './network'

/** Settings of an agent, by Serf's names. */
export type Config = Record<string, unknown>

export interface ClusterOptions {
  family?: Family
  /** Returns settings that replace those of the manual. It is called before the host's agent starts. */
  config?: (host: Host) => Config
}

/** A member as `serf members` prints it: `addr` includes the port. */
export interface ListedMember {
  name: string
  addr: string
  status: string
  tags: Record<string, string>
}

export const KEYRING = '/var/lib/serf/keyring.json'
/** The key in each keyring at the start. */
export const FIRST_KEY = randomBytes(32).toString('base64')

const agents = new WeakMap<Host, Child>()

/** Starts `size` hosts with an agent each, and waits until each agent lists all members as alive. */
export async function startCluster(size: number, options: ClusterOptions = {}): Promise<Network> {
  const network = await Network.start(size, options.family)
  try {
    for (const host of network.hosts) await startAgent(network, host, options.config?.(host))
    await allAlive(network.hosts)
    return network
  } catch (error) {
    await network[Symbol.asyncDispose]()
    throw error
  }
}

/**
 * Starts an agent with the configuration that the manual recommends, and otherwise with Serf's defaults. The programs
 * of the host get its RPC auth key.
 */
export async function startAgent(network: Network, host: Host, config: Config = {}): Promise<Child> {
  const agent = spawnAgent(network, host, config)
  await untilRunning(agent)
  return agent
}

/** Like `startAgent`, but does not wait until the agent runs. */
export function spawnAgent(network: Network, host: Host, config: Config = {}): Child {
  const recommended = JSON.parse(withPathsOf(host, fromManual('serf.json'))) as { rpc_auth: string }
  const seeds = network.hosts.slice(0, 2).filter((seed) => seed !== host)
  const own = { node_name: host.name, retry_join: seeds.map(({ address }) => address) }
  const file = host.write('/etc/serf/serf.json', JSON.stringify({ ...recommended, ...own, ...config }))
  if (!existsSync(join(host.folder, KEYRING))) host.write(KEYRING, JSON.stringify([FIRST_KEY]))
  host.env['SERF_RPC_AUTH'] = recommended.rpc_auth
  const agent = runAgent(host, [process.env['SERF_BIN'] ?? 'serf', 'agent', `-config-file=${file}`])
  agents.set(host, agent)
  return agent
}

/** Starts an agent with a key that no other agent has, so that it stays alone. */
export function startAgentAlone(network: Network, host: Host, config: Config = {}): Promise<Child> {
  host.write(KEYRING, JSON.stringify([randomBytes(32).toString('base64')]))
  return startAgent(network, host, config)
}

/** The agent that was started last on this host. */
export function agentOf(host: Host): Child {
  return agents.get(host) ?? assert.fail(`no agent was started on host ${host.number}`)
}

/** Ends the agent of this host as a crash would. Its programs go on. */
export async function killAgent(host: Host): Promise<void> {
  agentOf(host).signal('SIGKILL')
  await agentOf(host).ended()
}

/** Stops the agent of `host`, and waits until `observers` list it as `left`. */
export async function stopAgent(host: Host, observers: readonly Host[]): Promise<void> {
  agentOf(host).signal('SIGTERM')
  await agentOf(host).ended()
  for (const observer of observers)
    await eventually(async () => {
      const member = (await serfMembers(observer)).find(({ name }) => name === host.name)
      assert.equal(member?.status, 'left')
    })
}

/** Waits until the agents of `observers` have logged that `host` has failed. */
export async function untilFailed(host: Host, ...observers: Host[]): Promise<void> {
  for (const observer of observers) await agentOf(observer).printed(`EventMemberFailed: ${host.name}`)
}

/** What `serf members` prints on this host, sorted by name. */
export async function serfMembers(host: Host): Promise<ListedMember[]> {
  const lines = await host.serf('members', '-format=json').succeeded()
  const { members } = JSON.parse(lines.join('\n')) as { members: ListedMember[] }
  return members
    .map(({ name, addr, status, tags }) => ({ name, addr, status, tags }))
    .sort((a, b) => a.name.localeCompare(b.name))
}

/** Waits until each of these hosts lists all of them as alive. */
export async function allAlive(hosts: readonly Host[]): Promise<void> {
  for (const host of hosts)
    await eventually(async () => {
      const alive = (await serfMembers(host)).filter(({ status }) => status === 'alive')
      const absent = hosts.filter((other) => !alive.some(({ name }) => name === other.name))
      assert.equal(absent.map(({ name }) => name).join(), '', `not alive for host ${host.number}`)
    })
}

/**
 * Waits until this host's agent has stopped gossiping queries. Another agent that restarts sooner can run them again,
 * because it has forgotten which it has seen (serf/serf.go, `handleQuery`).
 */
export function untilQueriesSent(host: Host): Promise<void> {
  return eventually(async () => assert.match((await host.serf('info').succeeded()).join(), /query_queue = 0/))
}
