/**
 * Serf's size limits apply to the messages that agents send to each other, which no client sees. This file computes
 * their sizes for an agent with the default `bind`. Source: serf 0.9.4, serf/messages.go.
 */
import { GOSSIP_PORT } from '../protocol/calls/members'
import { exactBytes } from '../support/exact-text'

/** The fields of a user event that count towards its size. */
export interface EventMessage {
  readonly name: string
  readonly payload: Buffer | null
  readonly ltime: number
}

/** The fields of a query that count towards its size, or towards that of its responses. */
export interface QueryMessage extends EventMessage {
  /** The name of the node that asks. */
  readonly sender: string
  readonly filterNodes: readonly string[]
  readonly filterTags: Readonly<Record<string, string>>
  readonly relayFactor: number
  /** Nanoseconds. */
  readonly timeout: number
}

type Value = string | number | boolean | Buffer | null | Value[] | { readonly [name: string]: Value }

/** The id of a query is a random number of 31 bits, so it almost always has the size of this one. */
const ID = 2 ** 30
/** With the default `bind`, an IPv4 address has 16 bytes too. */
const ADDRESS = Buffer.alloc(16)

export function eventSize({ name, payload, ltime }: EventMessage): number {
  return messageSize({ LTime: ltime, Name: name, Payload: payload, CC: true })
}

export function querySize(query: QueryMessage): number {
  const filters: Value[] = Object.entries(query.filterTags).map(([Tag, Expr]) => ({ Tag, Expr }))
  if (query.filterNodes.length > 0) filters.push([...query.filterNodes])
  return messageSize({
    LTime: query.ltime,
    ID,
    Addr: ADDRESS,
    Port: GOSSIP_PORT,
    SourceNode: query.sender,
    // Each filter is encoded as a message of its own. Source: serf/query.go, `encodeFilters`.
    Filters: filters.map((filter) => Buffer.alloc(messageSize(filter))),
    Flags: 0,
    RelayFactor: query.relayFactor,
    Timeout: query.timeout,
    Name: query.name,
    Payload: query.payload,
  })
}

/** @param from The name of the node that responds. */
export function responseSize(ltime: number, from: string, payload: Buffer | null): number {
  return messageSize({ LTime: ltime, ID, From: from, Flags: 0, Payload: payload })
}

/** A relayed response begins with a header that says which node has asked. */
export function relayHeaderSize({ sender }: QueryMessage): number {
  return messageSize({ DestAddr: { IP: ADDRESS, Port: GOSSIP_PORT, Zone: '' }, DestName: sender })
}

/** Source: serf/serf.go, `encodeTags`. */
export function tagsSize(tags: Readonly<Record<string, string>>): number {
  return messageSize(tags)
}

/** A message is one byte for its type, followed by a value. */
function messageSize(value: Value): number {
  return 1 + sizeOf(value)
}

/**
 * Agents gossip in the first version of MessagePack, which has one format for strings and bytes, and no length of 8
 * bits. msgpackr cannot write that version.
 */
function sizeOf(value: Value): number {
  if (value === null || typeof value === 'boolean') return 1
  if (typeof value === 'number') return integerSize(value)
  if (typeof value === 'string' || Buffer.isBuffer(value)) {
    const length = typeof value === 'string' ? textSize(value) : value.length
    return headerSize(length, 32) + length
  }
  if (Array.isArray(value))
    return value.reduce<number>((sum, entry) => sum + sizeOf(entry), headerSize(value.length, 16))
  const entries = Object.entries(value)
  return entries.reduce(
    (sum, [key, entry]) => sum + sizeOf(key) + sizeOf(entry),
    headerSize(entries.length, 16),
  )
}

/** The number of bytes of a text. Most texts are ASCII, and need not be encoded for this. */
export function textSize(text: string): number {
  return Buffer.byteLength(text) === text.length ? text.length : exactBytes(text).length
}

/** @param shortBelow A length below this number fits into the first byte. */
function headerSize(length: number, shortBelow: number): number {
  if (length < shortBelow) return 1
  return length < 2 ** 16 ? 3 : 5
}

function integerSize(value: number): number {
  if (value < 2 ** 7) return 1
  if (value < 2 ** 8) return 2
  if (value < 2 ** 16) return 3
  return value < 2 ** 32 ? 5 : 9
}
