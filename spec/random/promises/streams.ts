import { deepEqual, equal, fail, ok } from 'node:assert/strict'
import type { SerfEvent } from 'serfx'
import type { ArrivedQuery, Server, Use } from '../use'
import type { World } from '../world'
import { forgottenStreams } from './allowances'
import { CODES } from './commands'
import type { ManualPromise } from './promise'

const textsOf = ({ values }: Use): string[] =>
  (values as SerfEvent[]).flatMap((event) => (event.type === 'user' ? event.text : []))

const only = (call: string, uses: readonly Use[]): Use[] => uses.filter((use) => use.call === call)

/** A block can only delay an answer while the query is in its pipeline. No block excuses a query that stays there. */
function mayHaveBeenDelayed(
  { at, text }: ArrivedQuery,
  server: Server,
  { blocks, closedAt = Infinity }: World,
): boolean {
  const passedOnAt = server.passedOnAt.get(text)
  return passedOnAt !== undefined && blocks.anyDuring(at, Math.min(passedOnAt, closedAt))
}

export const STREAM_PROMISES: ManualPromise[] = [
  {
    says: 'Streams have no timeout',
    onError({ isEndless, isLate, neverGivesUp }) {
      if (isEndless && !isLate && neverGivesUp) fail('it has failed, although the client has not given up')
    },
  },
  {
    says: 'They continue on the next connection.',
    onComplete({ isEndless, keeper }, world) {
      if (isEndless) ok(world.endingAt ?? keeper?.releasedAt, 'it has completed before the end')
    },
    afterProbe(_, { id, uses }) {
      for (const use of only('listen', uses)) ok(textsOf(use).includes(id), 'a stream has missed an event')
      for (const { values } of only('monitor', uses))
        ok(values.join().includes(`line ${id} `), 'a monitor has missed a line')
    },
  },
  {
    says: 'Emits the events that the agent sees from now on.',
    atEnd({ events, uses }) {
      for (const texts of only('listen', uses).map(textsOf))
        deepEqual(
          texts,
          events.filter((text) => texts.includes(text)),
        )
    },
  },
  {
    says: 'You usually only get events that happen after you have subscribed.',
    atEnd({ blocks, firedAt, uses }) {
      for (const use of only('listen', uses))
        for (const text of textsOf(use))
          ok(blocks.unblockedSince(Number(firedAt.get(text)), use.began) <= 0, `the event ${text} is older`)
    },
  },
  {
    says: 'shares one stream among all subscribers of a filter, and keeps it for at least 30 s',
    atEnd(world) {
      const openedAt = new Map<string, number>()
      const forgotten = forgottenStreams(world)
      for (const { filter, at } of world.hasHadFault ? [] : world.requests) {
        if (filter === undefined) continue
        if (at - (openedAt.get(filter) ?? 0) < 30_000)
          ok(forgotten.delete(filter), `it has opened ${filter} again`)
        openedAt.set(filter, at)
      }
    },
  },
  {
    says: "Emits each entry of the agent's log",
    atEnd({ uses }) {
      for (const { values } of only('monitor', uses)) {
        const lines = (values as string[]).filter((line) => line.includes('] line '))
        deepEqual(lines, [...new Set(lines)])
      }
    },
  },
  {
    says: 'Emits when your streams may have missed events',
    afterProbe({ events, eventsBeforeGap = 0 }, { id, uses }) {
      for (const texts of only('listen', uses).map(textsOf)) {
        const from = Math.max(events.indexOf(texts[0] ?? id), eventsBeforeGap)
        for (const text of events.slice(from, events.indexOf(id)))
          ok(texts.includes(text), `no gap has followed the missed event ${text}`)
      }
    },
    atEnd({ eventsBeforeGap, hasHadFault }) {
      if (!hasHadFault) equal(eventsBeforeGap, undefined, 'there was a gap without a fault')
    },
  },
  {
    says: 'The client waits until the queries that have arrived are answered',
    atEnd(world) {
      for (const { began, server, ended } of world.uses) {
        const mayFail = world.hasHadFault || world.blocks.anySince(began)
        for (const { code, message } of server?.errors ?? []) {
          if (message.includes('the deadline of the query has passed') && world.blocks.anySince(began))
            continue
          // Once another pipeline has answered, a drain does not wait for this one's commands.
          ok(code === 'CLOSED' || (CODES.includes(code) && mayFail), message)
        }
        if (!server?.answers || ended === 'unsubscribed' || world.wasCutShort) continue
        for (const query of server.arrived)
          if (world.stayedCalm(query) && !mayHaveBeenDelayed(query, server, world))
            equal(world.answers.get(query.text), query.text, `the query ${query.text} has no answer`)
      }
    },
  },
  {
    says: '`membership`, `lookup` and `keepTags` are safe beside every script that `serf info` lists',
    atEnd({ requests }) {
      for (const { filter = '', scripts } of requests) {
        if (filter.startsWith('member-')) ok(!/\*|member-/.test(scripts.join()), `it has streamed ${filter}`)
        if (filter === 'query:keep-tags') ok(!/\*|query/.test(scripts.join()), `it has streamed ${filter}`)
      }
    },
  },
]
