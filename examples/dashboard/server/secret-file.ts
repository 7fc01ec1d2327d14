import { isUtf8 } from 'node:buffer'
import { readFileSync } from 'node:fs'
import { messageOf } from './message-of'

/** Reads a key or a password from the file of this option. No error has any of the file's text. */
export function readSecret(file: string, option: string): string {
  try {
    return secretIn(readFileSync(file))
  } catch (error) {
    throw new Error(`${option} ${file}: ${messageOf(error)}`)
  }
}

function secretIn(content: Buffer): string {
  // Without a byte order mark, ASCII in UTF-16 is also valid UTF-8, but every second byte is 0.
  if (!isUtf8(content) || content.includes(0))
    throw new Error('the file is in UTF-16 or another encoding, so save it as UTF-8')
  // `trim` also removes a byte order mark.
  const secret = content.toString().trim()
  if (secret === '') throw new Error('the file is empty')
  if (/[\r\n]/.test(secret)) throw new Error('the file must have only one line')
  return secret
}
