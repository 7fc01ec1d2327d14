import * as fc from 'fast-check'
import type { Packable } from './pack'

/** Any text but the characters that stand for bytes that are not UTF-8: those are written as such bytes. */
export function textUpTo(maxLength: number): fc.Arbitrary<string> {
  return fc.string({ maxLength, unit: 'binary' }).filter((text) => !/[\u{10fe80}-\u{10feff}]/u.test(text))
}

const anyKey = fc.oneof(textUpTo(40), fc.constantFrom('__proto__', 'Name', 'Seq', ''))

/** Any value that MessagePack without extensions can carry, as a message of limited size. */
export const anyMessage = fc.letrec<{ value: Packable }>((tie) => ({
  value: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    textUpTo(300),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 64n - 1n }),
    fc.boolean(),
    fc.constant(null),
    fc.uint8Array({ maxLength: 300 }),
    fc.array(tie('value'), { maxLength: 20 }),
    fc.dictionary(anyKey, tie('value'), { maxKeys: 20 }),
  ),
})).value

export const anyText = textUpTo(60)

const anyTags = fc.dictionary(fc.oneof(anyText, fc.constant('__proto__')), anyText, { maxKeys: 4 })

/** A member as an agent sends it. */
export const anyWireMember: fc.Arbitrary<{ [key: string]: Packable }> = fc.record({
  Addr: fc.oneof(
    fc.uint8Array({ minLength: 4, maxLength: 4 }),
    fc.uint8Array({ minLength: 16, maxLength: 16 }),
  ),
  DelegateCur: fc.nat(255),
  DelegateMax: fc.nat(255),
  DelegateMin: fc.nat(255),
  Name: anyText,
  Port: fc.nat(65535),
  ProtocolCur: fc.nat(255),
  ProtocolMax: fc.nat(255),
  ProtocolMin: fc.nat(255),
  Status: fc.constantFrom('none', 'alive', 'leaving', 'left', 'failed'),
  Tags: anyTags,
})
