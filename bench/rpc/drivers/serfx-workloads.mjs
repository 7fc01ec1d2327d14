/** What serfx does in each case, through the public API of the built package. */
import { parse } from 'serfx'
import { Checksum, eventValue, memberValue, responseValue } from '../checksum.mjs'
import { task, requests, StreamClock } from '../measure.mjs'
import { LAST_EVENT, nameAsked } from '../wire.mjs'
import { Page } from './schema.mjs'

const READERS = { bytes: ({ payload }) => payload, text: ({ text }) => text, data: ({ data }) => data }

/**
 * @param serf A connected `Client` or `Connection`.
 * @param byHand Replaces `parse`: a function that returns the checked data of an event.
 */
export const workloadsOf = (serf, byHand) => ({
  stream: () =>
    new Promise((resolve) => {
      const clock = new StreamClock()
      const checksum = new Checksum()
      const read = byHand ?? READERS[task.reads]
      const usesParse = task.reads === 'data' && !byHand
      const events$ = usesParse ? serf.stream('user').pipe(parse(Page)) : serf.stream('user')
      events$.subscribe((event) => {
        clock.start()
        if (event.name !== LAST_EVENT) checksum.add(eventValue(event.ltime, event.name, read(event)))
        else resolve(clock.stop(checksum.count, checksum.text === task.expected ? 0 : 1))
      })
    }),
  unary: () =>
    requests((index, done) => {
      const name = nameAsked(index)
      serf
        .membersFiltered({ name })
        .subscribe((members) => done(index, members.length === 1 && members[0].name === name))
    }),
  members: () =>
    requests((index, done) => serf.members().subscribe((members) => done(index, isComplete(members)))),
  query: () =>
    requests((index, done) => {
      const checksum = new Checksum()
      serf.query('load').subscribe({
        next: ({ from, text }) => checksum.add(responseValue(from, text)),
        complete: () => done(index, checksum.text === task.expected),
      })
    }),
})

function isComplete(members) {
  const checksum = new Checksum()
  for (const { name, port, status, tags, addr } of members) {
    checksum.add(memberValue(name, port, status, tags, Number(addr.slice(addr.lastIndexOf('.') + 1))))
  }
  return checksum.text === task.expected
}
