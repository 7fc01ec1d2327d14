import { isIPv6 } from 'node:net'
import * as fc from 'fast-check'
import { bodyOf } from '../support/wire/read-as'

const readMembers = bodyOf((connection) => connection.members())

/** The address of a member that an agent sends with these bytes; `undefined` if the member is refused. */
function text(...bytes: number[]): string | undefined {
  const members = readMembers({ Members: [{ Name: 'a', Addr: Buffer.from(bytes) }] })
  return Array.isArray(members) ? members[0]?.addr : undefined
}
const groups = (...values: number[]) => values.flatMap((value) => [value >> 8, value & 0xff])

describe('an address', () => {
  it.each([
    ['127.0.0.1', [127, 0, 0, 1]],
    ['0.0.0.0', [0, 0, 0, 0]],
    ['10.20.30.255', [10, 20, 30, 255]],
    // As an agent with the default `bind` sends it.
    ['10.0.0.1', groups(0, 0, 0, 0, 0, 0xffff, 0x0a00, 0x0001)],
    ['::fffe:a00:1', groups(0, 0, 0, 0, 0, 0xfffe, 0x0a00, 0x0001)],
    ['1::ffff:a00:1', groups(1, 0, 0, 0, 0, 0xffff, 0x0a00, 0x0001)],
    ['::1', groups(0, 0, 0, 0, 0, 0, 0, 1)],
    ['::', groups(0, 0, 0, 0, 0, 0, 0, 0)],
    ['fe80::1', groups(0xfe80, 0, 0, 0, 0, 0, 0, 1)],
    ['2001:db8::1:0:0:1', groups(0x2001, 0xdb8, 0, 0, 1, 0, 0, 1)],
    ['2001:db8:0:1:1:1:1:1', groups(0x2001, 0xdb8, 0, 1, 1, 1, 1, 1)],
    ['ff02::fb', groups(0xff02, 0, 0, 0, 0, 0, 0, 0xfb)],
    ['', []],
  ])('is written as people do: %s', (expected, bytes) => {
    expect(text(...bytes)).toBe(expected)
  })

  it('of any other 16 bytes names these bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 16, maxLength: 16 }), (bytes) => {
        fc.pre(Buffer.from(bytes).toString('hex', 0, 12) !== 'ffff'.padStart(24, '0'))
        const written = text(...bytes) ?? ''
        expect(isIPv6(written)).toBe(true)
        expect(expand(written)).toEqual(
          Array.from({ length: 8 }, (_, at) => Buffer.from(bytes).readUInt16BE(2 * at)),
        )
      }),
    )
  })
})

/** The eight groups of an address in its short form. */
function expand(written: string): number[] {
  const [head = '', tail] = written.split('::')
  const parse = (part: string) => (part === '' ? [] : part.split(':').map((group) => parseInt(group, 16)))
  if (tail === undefined) return parse(head)
  const missing = 8 - parse(head).length - parse(tail).length
  return [...parse(head), ...new Array<number>(missing).fill(0), ...parse(tail)]
}
