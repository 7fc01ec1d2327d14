/**
 * An agent prints that it runs, joins and accepts RPC before it calls `signal.Notify` (agent/command.go, `Run`). Until
 * then, SIGINT and SIGTERM end it without a leave. Go normally catches every signal from the start, but not an ignored
 * SIGHUP (os/signal). So if an agent starts with SIGHUP ignored, /proc shows when it has made that call.
 */
import type { Child, Environment } from './child'
import type { Host } from './host'

/** Starts a command that is an agent, or replaces itself with one. */
export const runAgent = (host: Host, command: readonly string[], env?: Environment): Child =>
  host.run(['sh', '-c', 'trap "" HUP; exec "$@"', 'sh', ...command], env)

/** Waits until an agent of `runAgent` accepts RPC and handles signals. */
export async function untilRunning(agent: Child): Promise<void> {
  await agent.printed('Serf agent running')
  await agent.catches('SIGHUP')
}
