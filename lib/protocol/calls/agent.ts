/** The commands about the agent itself, its connection, and the coordinates that it knows. */
import { checkNonEmpty, checkOneOf, checkString } from '../../support/arguments'
import type { Coordinate } from '../../members/rtt'
import type { Call } from '../call'
import { callOf } from '../commands'
import type { Reader } from '../reader'
import { recordReader } from '../record'
import { boolean, float, listOf, mapOf, string } from '../values'

export const handshakeCall = (): Call<void> => callOf('handshake', { body: { Version: 1 } })

export const authCall = (key: string): Call<void> =>
  callOf('auth', { body: { AuthKey: checkString(key, 'the key') } })

export const leaveCall = (onSent?: () => void): Call<void> => callOf('leave', { onSent })

/** How much a monitor emits. Each level includes the levels after it. */
export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'err'

export const LOG_LEVELS: readonly LogLevel[] = ['trace', 'debug', 'info', 'warn', 'err']

const readLogRecord = recordReader(() => ({ line: '' }), { Log: ['line', string] })

export const monitorCall = (level: LogLevel): Call<string> =>
  callOf('monitor', {
    body: { LogLevel: checkOneOf(level, LOG_LEVELS, 'the level of a monitor') },
    read: (reader) => readLogRecord(reader).line,
  })

/**
 * An agent's statistics. All values are strings, as the agent sends them. Serf 0.9.4 sends all the keys that are named
 * here; other versions may send fewer or more.
 */
export interface AgentStats {
  agent: { name: string }
  serf: SerfStats & Record<string, string>
  runtime: RuntimeStats & Record<string, string>
  /** The agent's tags. */
  tags: Record<string, string>
  /**
   * The scripts that the agent was started with, by event type and name, such as `user:deploy`. Without a name, the key
   * ends with `:`. Reloading the agent does not update this list.
   */
  event_handlers: Record<string, string>
}

/**
 * What an agent knows about its cluster.
 * Source: serf serf/serf.go `Stats`.
 */
export interface SerfStats {
  /** How many members the agent lists, whatever their status. */
  members?: string
  /** How many members are `failed`. */
  failed?: string
  /** How many members are `left`. */
  left?: string
  /** 0 is healthy; each point more makes the agent slower to suspect others. */
  health_score?: string
  /** The Lamport clock of member changes. */
  member_time?: string
  /** The Lamport clock of user events. */
  event_time?: string
  /** The Lamport clock of queries. */
  query_time?: string
  /** How many member changes are waiting to be gossiped. */
  intent_queue?: string
  /** How many user events are waiting to be gossiped. */
  event_queue?: string
  /** How many queries are waiting to be gossiped. */
  query_queue?: string
  /** Whether gossip is encrypted: `true` or `false`. */
  encrypted?: string
  /** How often the coordinate became invalid and was reset. */
  coordinate_resets?: string
}

/**
 * The process of an agent.
 * Source: serf cmd/serf/command/agent/util.go `runtimeStats`.
 */
export interface RuntimeStats {
  /** For example `linux`. */
  os?: string
  /** For example `amd64`. */
  arch?: string
  /** The version of Go, not of Serf: `go1.19.8`. */
  version?: string
  /** How many threads may run Go code at once. */
  max_procs?: string
  goroutines?: string
  cpu_count?: string
}

const section = mapOf(string)

const readStats = recordReader<AgentStats>(
  () => ({ agent: { name: '' }, serf: {}, runtime: {}, tags: {}, event_handlers: {} }),
  {
    agent: ['agent', (reader) => ({ name: '', ...section(reader) })],
    serf: ['serf', section],
    runtime: ['runtime', section],
    tags: ['tags', section],
    event_handlers: ['event_handlers', section],
  },
)

export const statsCall = (): Call<AgentStats> => callOf('stats', { read: readStats })

const readCoordinate = recordReader<Coordinate>(() => ({ vec: [], height: 0, adjustment: 0, error: 0 }), {
  Vec: ['vec', listOf(float)],
  Height: ['height', float],
  Adjustment: ['adjustment', float],
  Error: ['error', float],
})

const readCoordinateBody = recordReader<{ coordinate: Coordinate | null; known: boolean }>(
  () => ({ coordinate: null, known: false }),
  { Coord: ['coordinate', readCoordinate], Ok: ['known', boolean] },
)

/** For an unknown node the agent sends zeros and `Ok: false`. */
function readKnownCoordinate(reader: Reader): Coordinate | null {
  const { coordinate, known } = readCoordinateBody(reader)
  return known ? coordinate : null
}

export const getCoordinateCall = (node: string): Call<Coordinate | null> =>
  callOf('get-coordinate', {
    body: { Node: checkNonEmpty(node, 'the name of a node') },
    read: readKnownCoordinate,
  })
