import type { ClientOptions } from 'serfx'
import { observe } from '../observe/recording'
import { virtualClient } from './virtual-client'

export const numbers = (count: number, first = 0) =>
  Array.from({ length: count }, (_, index) => first + index)

/**
 * A client of an agent in memory whose queue holds each event until the spec empties it. `queue.ltime` is its Lamport
 * clock, which a spec advances for the events of other senders.
 */
export function withQueue(options: ClientOptions = {}, cluster = { members: '3', failed: '0', left: '0' }) {
  const setUp = virtualClient(options)
  const { agent, client } = setUp
  const queue = { length: 0, ltime: 1 }
  agent.answers.set('event', () => (queue.length++, queue.ltime++, {}))
  agent.answers.set('stats', () => ({
    body: { serf: { ...cluster, event_queue: String(queue.length), event_time: String(queue.ltime) } },
  }))
  const send = (count: number, first = 0) =>
    numbers(count, first).map((number) => observe(client.event(String(number))))
  const sent = () => agent.asked('event').map(({ body }) => Number((body as { Name: string }).Name))
  return { ...setUp, queue, send, sent }
}
