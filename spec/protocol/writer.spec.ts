import { Unpackr } from 'msgpackr'
import { rawCall } from '../../lib/protocol/calls/raw'
import { encode, encodeAll, wireInteger, type WireValue } from '../../lib/protocol/writer'
import { exactText } from '../../lib/support/exact-text'

const unpackr = new Unpackr({ useRecords: false })
const read = (bytes: Buffer): unknown[] => unpackr.unpackMultiple(bytes)
/** The bytes of a body that a user passes to `request`. */
const written = (body: unknown): Buffer => encode(rawCall('event', body).body)

describe('a request', () => {
  it.each([0, 127, 128, 2 ** 31, 2 ** 32, 2 ** 53 - 1, -1, -33, -(2 ** 31) - 1, -(2 ** 53 - 1)])(
    'has %i as an integer',
    (value) => {
      const bytes = written(value)
      expect([0xca, 0xcb]).not.toContain(bytes[0])
      expect(Number(read(bytes)[0])).toBe(value)
      expect(encode(wireInteger(value)).equals(bytes)).toBe(true)
    },
  )

  it('has integers of 64 bits exactly', () => {
    const body = [2n ** 53n + 1n, 2n ** 64n - 1n, -(2n ** 63n)]
    expect(read(written(body))).toEqual([body])
  })

  it('has undefined as nil, and bytes as bytes', () => {
    expect(written({ a: undefined, b: Uint8Array.of(7) }).toString('hex')).toBe('82a161c0a162c40107')
  })

  it.each(['__proto__', 'constructor', 'toJSON', 'hasOwnProperty'])('has a tag named %s', (name) => {
    const body = { Tags: Object.fromEntries([[name, 'x']]) }
    expect(written(body).toString('latin1')).toBe(
      `\x81\xa4Tags\x81${String.fromCharCode(0xa0 | name.length)}${name}\xa1x`,
    )
  })

  it.each([1, 15, 16, 65_536])('is complete among %i written at once', (count) => {
    const messages = Array.from({ length: count }, (_, index) => ({ Seq: index }))
    expect(read(encodeAll(messages))).toEqual(messages)
  })

  it('keeps every byte, however long its names and values are', () => {
    for (let size = 0; size < 3000; size++) {
      const body = { ['k'.repeat(size % 50)]: 'v'.repeat(size) }
      expect(read(encode(body))).toEqual([body])
    }
  })

  it('has text that is not UTF-8 as the bytes that came', () => {
    const name = Buffer.from('M\xfcller', 'latin1')
    const text = exactText(name)
    const expected = Buffer.concat([
      Buffer.of(0x82, 0xa6),
      name,
      Buffer.of(0x91, 0xa6),
      name,
      Buffer.of(0xa1, 0x61, 0x07),
    ])
    expect(encode({ [text]: [text], a: 7 })).toEqual(expected)
  })

  it.each<[string, unknown, string]>([
    ['a fraction', { Timeout: 1.5 }, 'RangeError'],
    ['what is no number', { Timeout: NaN }, 'RangeError'],
    ['a number that is not exact', { Seq: 2 ** 53 }, 'RangeError'],
    ['an integer of 65 bits', { ID: 2n ** 64n }, 'RangeError'],
    ['a date', { at: new Date() }, 'TypeError'],
    ['a map', new Map(), 'TypeError'],
    ['an object of a class', { deep: [new URL('http://a')] }, 'TypeError'],
    ['a function', { call: () => 1 }, 'TypeError'],
    ['a symbol', Symbol('s'), 'TypeError'],
  ])('cannot have %s, over which an agent would hang up', (_, body, name) => {
    // Errors of Node are of another realm than this spec.
    expect(() => rawCall('event', body)).toThrow(expect.objectContaining({ name }) as Error)
  })

  it('has the body as it was when `request` was called', () => {
    const body: { list: WireValue[] } = { list: [Buffer.from('a')] }
    const call = rawCall('event', body)
    body.list.push('late')
    expect(read(encode(call.body))).toEqual([{ list: [Buffer.from('a')] }])
  })
})
