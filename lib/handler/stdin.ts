import { fstatSync, readSync } from 'node:fs'
import { isPayload, type Payload } from '../payload'
import { codeOf, messageOf } from '../support/system-error'
import { handlerError } from './handler-error'

/** Enough for a member event about tens of thousands of members. A payload has at most 60 KB. */
const MAX_STDIN_BYTES = 32 * 1024 * 1024

/** What to read instead of stdin: the whole input, or a stream of its parts. */
export type StdinSource = Payload | AsyncIterable<Payload>

/** Reads a source to its end. */
export async function readSource(source: StdinSource): Promise<Buffer> {
  const pieces: Buffer[] = []
  let size = 0
  for await (const piece of isPayload(source) ? [source] : source) {
    const bytes = Buffer.from(piece as string)
    pieces.push(bytes)
    size += bytes.length
    if (size > MAX_STDIN_BYTES)
      throw handlerError(
        'STDIN_TOO_LARGE',
        `stdin has more than ${MAX_STDIN_BYTES} bytes. No agent writes that much: check what has started this script`,
      )
  }
  return Buffer.concat(pieces)
}

let processInput: Promise<Buffer> | undefined

/** Reads the stdin of the process to its end. Later calls return the same bytes. */
export const readProcessStdin = (): Promise<Buffer> => (processInput ??= readSource(stdinPieces()))

/** Reads file descriptor 0 with calls that block, because the first use of `process.stdin` takes some 10 ms. */
async function* stdinPieces(): AsyncGenerator<Buffer> {
  // On a terminal, the script would wait for somebody to type.
  if (fstatSync(0).isCharacterDevice()) return
  const chunk = Buffer.allocUnsafeSlow(64 * 1024)
  try {
    for (let size = readSync(0, chunk); size > 0; size = readSync(0, chunk)) yield chunk.subarray(0, size)
  } catch (error) {
    // Node makes the pipe non-blocking when `process.stdin` is first used, and an import of `node:process` uses it.
    if (codeOf(error) === 'EAGAIN') yield* process.stdin
    // On Windows a pipe ends with the error EOF.
    else if (codeOf(error) !== 'EOF')
      throw handlerError('STDIN_UNREADABLE', `stdin cannot be read: ${messageOf(error)}`, error)
  }
}
