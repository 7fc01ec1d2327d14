import { firstValueFrom, map } from 'rxjs'
import { connect } from 'serfx'
import type { SerfAgent } from './serf-agent'

/** Queries the node of this agent alone, and gives its answer, or `undefined` if none comes within that time. */
export function ask(
  agent: SerfAgent,
  name: string,
  payload: string,
  seconds: number,
): Promise<string | undefined> {
  agent.expectAlive()
  const { host, port, authKey = '' } = agent
  const options = { filterNodes: [agent.name], timeout: seconds * 1_000 }
  const answer$ = connect({ host, port, authKey }, ({ query }) => query(name, payload, options))
  return firstValueFrom(answer$.pipe(map(({ text }) => text)), { defaultValue: undefined })
}

/**
 * Repeats the query until an answer comes, each time with a later deadline, since a busy machine may start the script
 * late.
 */
export async function askUntilAnswered(agent: SerfAgent, name: string, payload: string): Promise<string> {
  for (const seconds of [2, 4, 8, 16, 60]) {
    const answer = await ask(agent, name, payload, seconds)
    if (answer !== undefined) return answer
  }
  throw new Error(`${agent.name} never answered ${name}; its log:\n${agent.log.slice(-3000)}`)
}

/** Queries once, for what a handler must not do twice. */
export async function askOnce(agent: SerfAgent, name: string, payload: string): Promise<string> {
  const answer = await ask(agent, name, payload, 60)
  if (answer === undefined) throw new Error(`no answer to ${payload}:\n${agent.log.slice(-2000)}`)
  return answer
}
