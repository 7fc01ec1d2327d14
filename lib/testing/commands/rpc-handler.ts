/** Defines how an agent reads the body of a command, and carries the command out. */
import type { Reader } from '../../protocol/reader'
import { type Fields, recordReader } from '../../protocol/record'
import { isString } from '../../protocol/type-bytes'
import { boolean, bytes, exactInteger, listOf, mapOf, type ReadValue, string } from '../../protocol/values'
import type { WireValue } from '../../protocol/writer'
import { exactBytes } from '../../support/exact-text'
import type { ConnectedClient, Seq } from '../server/connected-client'
import type { AgentNode } from '../cluster/node'

/** What a command needs besides its body: who has sent it to which agent, and how to reply. */
export interface RpcContext {
  readonly agent: AgentNode
  readonly client: ConnectedClient
  readonly seq: Seq
  /** Sends a reply or a record: a header, and `body` if it is given. An empty error means success. */
  readonly reply: (error: string, body?: WireValue) => void
}

export interface RpcHandler {
  /** Missing for a command without a body. */
  readonly readBody?: ReadValue<object>
  readonly run: (context: RpcContext, body: never) => void
}

// Defaults for fields that a client leaves out. `readerFor` finds the type of a field from its default.
export const NO_PAYLOAD = null as Buffer | null
export const NO_TEXTS: readonly string[] = []
export const NO_TAGS: Readonly<Record<string, string>> = {}
export const ZERO = 0 as number | bigint

/** The handler of a command whose body has the fields of `defaults`. */
export function rpcHandler<Body extends object>(
  defaults: Body,
  run: (context: RpcContext, body: Body) => void,
): RpcHandler {
  const fields = Object.entries(defaults).map(([name, value]) => [name, [name, readerFor(value)]])
  return { readBody: recordReader(() => ({ ...defaults }), Object.fromEntries(fields) as Fields<Body>), run }
}

/** The function that reads a field with this default. */
function readerFor(value: unknown): ReadValue<unknown> {
  if (typeof value === 'string') return string
  if (typeof value === 'number') return exactInteger
  if (typeof value === 'boolean') return boolean
  if (value === null) return payload
  return Array.isArray(value) ? listOf(string) : mapOf(string)
}

/** Returns `null` for an empty payload, because an agent treats empty and missing payloads alike. */
function payload(reader: Reader): Buffer | null {
  const type = reader.byte()
  reader.at--
  // Other clients, such as node-serf, send a string, which an agent accepts too.
  const content = isString(type) ? exactBytes(string(reader)) : bytes(reader)
  return content.length > 0 ? content : null
}
