import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { until } from '../time/until'

const run = promisify(execFile)

/**
 * The words for a `serf query` that ends at once. It asks for no acks, because before Serf 0.10.0, one that arrives
 * just at the deadline crashes the asking agent. Source: serf/serf.go, `handleQueryResponse`, and commit 7c00845.
 */
export const QUICK_QUERY = ['query', '-no-ack', '-timeout=10ms'] as const

/**
 * Runs a command of the `serf` command line against the agent, and gives what it prints. A failure carries its stderr.
 */
export async function serf(
  agent: { host: string; port: number; authKey?: string | undefined },
  command: string,
  ...args: string[]
): Promise<string> {
  const auth = agent.authKey === undefined ? [] : [`-rpc-auth=${agent.authKey}`]
  const { stdout } = await run(
    process.env['SERF_BIN'] ?? 'serf',
    [command, `-rpc-addr=${agent.host}:${agent.port}`, ...auth, ...args],
    // A key in the environment of the user is not the key of this agent.
    { timeout: 20_000, env: { ...process.env, SERF_RPC_AUTH: '' } },
  )
  return stdout
}

/**
 * Joins the agent to each of the others. With the profile `local`, a join fails after 1 s (memberlist/config.go,
 * `TCPTimeout`), which a busy machine can miss, so this repeats it.
 */
export async function joinAgents(
  agent: Parameters<typeof serf>[0],
  ...others: { gossip: string }[]
): Promise<void> {
  for (const { gossip } of others)
    await until(`the agent joins ${gossip}`, () => serf(agent, 'join', gossip).catch(() => undefined))
}
