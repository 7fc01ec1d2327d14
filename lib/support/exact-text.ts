import { isUtf8 } from 'node:buffer'

/**
 * Names and tags may be in Latin-1 instead of UTF-8, because Serf passes on the bytes that a machine has given it.
 * `toString()` would turn each invalid byte into U+FFFD, so `M\xfcller` and `M\xe4ller` would be the same name.
 * Therefore, if a text is not valid UTF-8, `exactText` turns all its bytes from 80 to FF into the characters U+10FE80
 * to U+10FEFF, which nobody uses. `exactBytes` turns these characters back into bytes.
 */
const OFFSET = 0x10fe00
/** In UTF-16, each character from U+10FE80 to U+10FEFF begins with this half. */
const HIGH_SURROGATE = '\udbff'

export function exactText(bytes: Buffer, start = 0, end = bytes.length): string {
  const text = bytes.toString('utf8', start, end)
  if (!text.includes('\ufffd') || isUtf8(bytes.subarray(start, end))) return text
  return bytes
    .toString('latin1', start, end)
    .replace(/[\x80-\xff]/g, (byte) => String.fromCodePoint(OFFSET + byte.charCodeAt(0)))
}

export function exactBytes(text: string): Buffer {
  if (!text.includes(HIGH_SURROGATE)) return Buffer.from(text)
  const bytes = Array.from(text, (character) => {
    const byte = (character.codePointAt(0) ?? 0) - OFFSET
    return byte >= 0x80 && byte <= 0xff ? Buffer.of(byte) : Buffer.from(character)
  })
  return Buffer.concat(bytes)
}
