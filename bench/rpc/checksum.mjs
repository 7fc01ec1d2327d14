/** Counts records and adds up their contents in order, to notice if a client loses, reorders or damages one. */
import { member, queryResponse, userEvent } from './wire.mjs'

export class Checksum {
  count = 0
  sum = 0

  add(value) {
    this.count++
    this.sum = (Math.imul(this.sum, 33) ^ value) >>> 0
  }

  get text() {
    return `${this.count} records, sum ${this.sum.toString(16)}`
  }
}

// These functions read only a few bytes of each record, because their time is measured too. Names are ASCII, so their
// length is the same in bytes and characters.

export function eventValue(ltime, name, content) {
  return ltime + name.length * 3 + name.charCodeAt(name.length - 1) + payloadValue(content)
}

export function responseValue(from, content) {
  return from.length * 3 + from.charCodeAt(from.length - 1) + payloadValue(content)
}

export function memberValue(name, port, status, tags, lastOfAddress) {
  const { role, shelf } = tags
  return (
    port +
    name.length * 3 +
    status.length +
    lastOfAddress +
    role.length * 5 +
    shelf.charCodeAt(shelf.length - 1)
  )
}

/** Takes what a program would use: the bytes, the text, or the parsed data. */
function payloadValue(content) {
  if (typeof content === 'string') return content.length + content.charCodeAt(content.length - 3)
  if (content instanceof Uint8Array) return content.length + content[0] * 5 + content[content.length - 1]
  return content.id + content.path.length
}

/** Ways to read the bytes of a payload. A case chooses one. */
export const READERS = {
  bytes: (payload) => payload,
  text: (payload) => payload.toString(),
  data: (payload) => JSON.parse(payload.toString()),
}

/** The checksum that each workload must have, by the number of its records and their payloads. */
export const EXPECTED = {
  stream: (count, format, read) =>
    checksumOf(count, (index) => {
      const { LTime, Name, Payload } = userEvent(index, format)
      return eventValue(LTime, Name, read(Payload))
    }),
  query: (count, format, read) =>
    checksumOf(count, (index) => {
      const { From, Payload } = queryResponse(index, format)
      return responseValue(From, read(Payload))
    }),
  members: (count) =>
    checksumOf(count, (index) => {
      const { Name, Port, Status, Tags } = member(index)
      return memberValue(Name, Port, Status, Tags, 1)
    }),
}

function checksumOf(count, valueOf) {
  const checksum = new Checksum()
  for (let index = 0; index < count; index++) checksum.add(valueOf(index))
  return checksum.text
}
