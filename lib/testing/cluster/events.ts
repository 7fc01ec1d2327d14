/** The events that an agent delivers to its clients. */
import type { MemberEventType } from '../../events/event'
import type { Member } from '../../members/member'
import type { WireValue } from '../../protocol/writer'
import { wireMember } from '../members'
import type { PendingQuery } from './pending-query'

export interface MemberReport {
  readonly type: MemberEventType
  readonly name: ''
  readonly members: readonly Member[]
}

export interface FiredEvent {
  readonly type: 'user'
  readonly name: string
  readonly payload: Buffer | null
  readonly ltime: number
  readonly coalesce: boolean
}

export type AgentEvent = MemberReport | FiredEvent | PendingQuery

/** The record that a client gets for an event. The client answers a query with this `id`. */
export function eventRecord(event: AgentEvent, id: number): WireValue {
  if ('members' in event) return { Event: event.type, Members: event.members.map(wireMember) }
  const { type: Event, ltime: LTime, name: Name, payload: Payload } = event
  if (event.type === 'query') return { Event, ID: id, LTime, Name, Payload }
  return { Coalesce: event.coalesce, Event, LTime, Name, Payload }
}

const FILTER = /^(\*|(user|query)(:.*)?|member-(join|leave|failed|update|reap))$/s

/** Whether this is the filter of a stream, such as `user:deploy,member-join`. */
export function isEventFilter(filter: string): boolean {
  return filter.split(',').every((entry) => FILTER.test(entry))
}

/**
 * Whether a stream with this filter delivers events of this type and name. `user:` without a name means all names.
 * Source: serf 0.9.4, cmd/serf/command/agent/event_handler.go, `Invoke`.
 */
export function accepts(filter: string, type: string, name: string): boolean {
  return filter.split(',').some((entry) => ['*', type, `${type}:`, `${type}:${name}`].includes(entry))
}
