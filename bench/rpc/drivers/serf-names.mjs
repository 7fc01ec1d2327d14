/** The checks for clients whose records have Serf's own field names. */
import { Checksum, eventValue, memberValue, READERS, responseValue } from '../checksum.mjs'
import { task } from '../measure.mjs'
import { Page } from './schema.mjs'

const read = task.reads === 'data' ? (payload) => Page.parse(READERS.data(payload)) : READERS[task.reads]

export function addEvent(checksum, { LTime, Name, Payload }) {
  checksum.add(eventValue(Number(LTime), Name, read(Payload)))
}

export function addResponse(checksum, { From, Payload }) {
  checksum.add(responseValue(From, read(Payload)))
}

export function isComplete(members) {
  const checksum = new Checksum()
  for (const { Name, Port, Status, Tags, Addr } of members) {
    checksum.add(memberValue(Name, Port, Status, Tags, Addr[Addr.length - 1]))
  }
  return checksum.text === task.expected
}
