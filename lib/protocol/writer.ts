import { isPlainObject } from '../support/type-guards'
import { exactBytes } from '../support/exact-text'
import { addExtension, Packr } from './msgpackr'

/** A value that an agent can read. `undefined` is sent as nil, like `null`. */
export type WireValue =
  | string
  | number
  | bigint
  | boolean
  | null
  | undefined
  | Uint8Array
  | readonly WireValue[]
  | { readonly [key: string]: WireValue }

// The other options turn off the MessagePack extensions of msgpackr, for which an agent would close the connection.
const packr = new Packr({
  useRecords: false,
  variableMapSize: true, // Small maps get a shorter header.
  encodeUndefinedAsNil: true,
  useToJSON: false,
})

// msgpackr recognizes bytes with `instanceof`, and would write others as a map. In jest's environment `jsdom`, a Buffer
// extends Node's own `Uint8Array`, which is not the global one.
const NodeUint8Array = (Object.getPrototypeOf(Buffer.prototype) as Uint8Array).constructor
if (NodeUint8Array !== Uint8Array) {
  addExtension({ Class: NodeUint8Array, write: (bytes: Uint8Array) => new Uint8Array(bytes) })
}

/** Encodes messages, and joins their bytes. */
export function encodeAll(messages: readonly WireValue[]): Buffer {
  const bytes = packAll(messages)
  // Names that are not UTF-8 have characters in place of bytes (see `exactText`). They are encoded as these bytes.
  return bytes.includes(MARK) ? packAll(messages.map(withExactBytes)) : bytes
}

export const encode = (message: WireValue): Buffer => encodeAll([message])

/** Makes a large integer a `bigint`. As a `number`, msgpackr would write it as a float, which an agent refuses. */
export const wireInteger = (value: number | bigint): number | bigint =>
  value > -(2 ** 31) && value < 2 ** 32 ? value : BigInt(value)

/** Encodes the messages as one list, and cuts off the header of the list. */
const packAll = (messages: readonly unknown[]): Buffer =>
  packr.pack(messages).subarray(messages.length < 16 ? 1 : messages.length < 0x10000 ? 3 : 5)

/** The first two bytes of each character that stands for a byte that is not UTF-8 (see `exactText`). */
const MARK = Buffer.from('\u{10fe80}').subarray(0, 2)

/** Bytes that are already encoded, so that msgpackr only copies them. */
class Encoded extends Uint8Array {}

addExtension({
  Class: Encoded,
  type: 1, // Required by msgpackr, but not written.
  // msgpackr passes a second argument, which its type declarations lack.
  pack: ((encoded: Encoded, reserve: (size: number) => { target: Uint8Array; position: number }) => {
    const { target, position } = reserve(encoded.length)
    target.set(encoded, position)
  }) as never,
})

function withExactBytes(value: unknown): unknown {
  if (typeof value === 'string') {
    const bytes = exactBytes(value)
    // The header of a string depends only on its length, so any string of this length provides it.
    const encoded = new Encoded(packr.pack(' '.repeat(bytes.length)))
    encoded.set(bytes, encoded.length - bytes.length)
    return encoded
  }
  if (Array.isArray(value)) return value.map(withExactBytes)
  if (isPlainObject(value))
    return new Map(Object.entries(value).map((entry) => entry.map(withExactBytes)) as never)
  return value
}
