import type { AgentStats } from 'serfx'

const TYPES = ['user', 'query'] as const

/**
 * The types of events that are safe to stream. An agent crashes if a stream ends while a script handles an event of
 * that stream. The keys of `event_handlers` are `*:`, `TYPE:` and `TYPE:NAME`. Source: agent/agent.go, `Stats`.
 */
export function typesWithoutScript({ event_handlers }: AgentStats): (typeof TYPES)[number][] {
  const withScript = Object.keys(event_handlers).map((key) => key.split(':')[0])
  return withScript.includes('*') ? [] : TYPES.filter((type) => !withScript.includes(type))
}
