/** The first byte of a MessagePack value says its type. Source: msgpack/spec.md, "Formats". */

export const NIL = 0xc0
export const NEVER_USED = 0xc1
export const FALSE = 0xc2
export const TRUE = 0xc3
export const BYTES_8 = 0xc4
export const BYTES_16 = 0xc5
export const BYTES_32 = 0xc6
export const FLOAT_32 = 0xca
export const FLOAT_64 = 0xcb
export const UINT_64 = 0xcf
export const STRING_8 = 0xd9
export const STRING_16 = 0xda
export const STRING_32 = 0xdb

/**
 * The type bytes of a map and of a list. `short` has the number of entries, up to 15, in its low 4 bits. After `long`,
 * the number follows in 16 bits, and after `long + 1` in 32 bits.
 */
export const MAP = { short: 0x80, long: 0xde }
export const LIST = { short: 0x90, long: 0xdc }

export const isMap = (type: number): boolean => isOneOf(MAP, type)
export const isList = (type: number): boolean => isOneOf(LIST, type)
const isOneOf = ({ short, long }: typeof MAP, type: number): boolean =>
  (type & 0xf0) === short || type === long || type === long + 1

/** Whether the byte is itself the integer, from 0 to 127. */
export const isSmallPositive = (type: number): boolean => type < 0x80
/** Whether the byte is itself the integer, from -32 to -1. */
export const isSmallNegative = (type: number): boolean => type >= 0xe0
/** Whether an integer of 8 to 64 bits follows: those up to `UINT_64` without a sign, the others with one. */
export const isSizedInteger = (type: number): boolean => type >= 0xcc && type <= 0xd3

/** A short string has its length, up to 31, in the low 5 bits. */
export const isShortString = (type: number): boolean => (type & 0xe0) === 0xa0
export const isString = (type: number): boolean =>
  isShortString(type) || (type >= STRING_8 && type <= STRING_32)
export const isBinary = (type: number): boolean => type >= BYTES_8 && type <= BYTES_32
