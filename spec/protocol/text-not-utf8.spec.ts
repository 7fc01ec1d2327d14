import * as fc from 'fast-check'
import { exactBytes, exactText } from '../../lib/support/exact-text'

const muller = Buffer.from('M\xfcller', 'latin1')

describe('text that need not be UTF-8', () => {
  it('is itself where it is UTF-8', async () => {
    for (const text of ['', 'Müller', '日本 😀', 'a\ufffdb']) expect(exactText(Buffer.from(text))).toBe(text)
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => exactText(Buffer.from(text)) === text),
    )
  })

  it('keeps two names two names, also beside the same name in UTF-8', () => {
    const names = [muller, Buffer.from('M\xe4ller', 'latin1'), Buffer.from('Müller')].map((name) =>
      exactText(name),
    )
    expect(new Set(names).size).toBe(3)
    for (const name of names) expect(decodeURIComponent(encodeURIComponent(name))).toBe(name)
  })

  it('is written as the bytes that came', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (given) => {
        expect(exactBytes(exactText(Buffer.from(given)))).toEqual(Buffer.from(given))
      }),
    )
  })
})
