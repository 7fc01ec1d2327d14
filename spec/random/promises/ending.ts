import { deepEqual, equal, ok } from 'node:assert/strict'
import { now } from '../virtual-time'
import { joinsEndingMembership, unconfirmedAnswers } from './allowances'
import { type ManualPromise, onEitherEnd } from './promise'

export const ENDING_PROMISES: ManualPromise[] = [
  {
    says: '`client.status$` emits the current status and each change',
    atRest({ client, statuses }) {
      equal(statuses.at(-1), client.toJSON().status)
      if (statuses.at(-1) === 'ready') equal(client.lastError, undefined)
    },
    atEnd({ statuses }) {
      ok(
        statuses.every((status, index) => status !== statuses[index - 1]),
        statuses.join(),
      )
      equal(statuses.indexOf('closed'), statuses.length - 1)
    },
  },
  {
    says: 'never keeps an idle process alive',
    atRest(world) {
      const isInUse = world.running().some(({ call }) => call !== 'signal')
      equal(world.clock.holdsProcess, isInUse)
    },
  },
  {
    says: 'not connected: nothing has needed the connection yet, or for a minute',
    whenUnused({ agents, client }) {
      equal(client.toJSON().status, 'idle')
      for (const { test } of agents) equal(test.connections, 0, 'a connection is still open')
    },
  },
  {
    says: 'After this many failed attempts, the client gives up, and all waiting commands and streams fail.',
    onError({ error }, { attempts, maxRetries = 0 }) {
      if (error.message.includes('maxRetries')) ok(attempts >= maxRetries, `it has made ${attempts} attempts`)
    },
  },
  {
    says: 'and so does any command or stream that you subscribe to later',
    onComplete(use, world) {
      const { call, keeper, status } = use
      if (status === 'closed' && !keeper?.untilDraining && !joinsEndingMembership(use, world))
        ok(['drain', 'lookup', 'signal', 'leave'].includes(call), 'it has not failed')
    },
  },
  {
    says: 'Commands and queries that are still waiting fail with `ConnectionError` (`CLOSED`)',
    ...onEitherEnd(({ began, server }, { blocks, closedAt }) => {
      if (closedAt && !server)
        equal(blocks.unblockedSince(Math.max(began, closedAt)), 0, 'it has outlived the client')
    }),
  },
  {
    says: 'Ends the client at once.',
    onError({ error }, { endingAt }) {
      if (error.code === 'CLOSED') ok(endingAt, 'it has failed with CLOSED before the end')
    },
    atEnd(world) {
      const running = world.running().map(({ call }) => call)
      const sockets = world.agents.reduce((sum, { test }) => sum + test.connections, 0)
      const timers = world.clock.timers.length
      deepEqual({ running, sockets, timers }, { running: [], sockets: 0, timers: 0 })
    },
  },
  {
    says: 'Streams, monitors, memberships and `keepTags` complete at once',
    onComplete({ isEndless, isLate, keeper, server }, { blocks, endingAt = Infinity }) {
      // `respond` completes after its last answer, and `keepTags` after its last change.
      if (isEndless && !isLate && !server)
        ok(blocks.unblockedSince(keeper?.releasedAt ?? endingAt) <= (keeper ? 5_000 : 0))
    },
  },
  {
    says: 'emits once the streams have completed',
    onDraining(world) {
      // A stream that has just begun may still be inside `subscribe`, and only ends after that.
      for (const { began } of world.running('listen'))
        equal(world.blocks.unblockedSince(began), 0, 'a stream is still running')
    },
  },
  {
    says: 'The client closes when those in flight have ended.',
    onComplete({ call, began }, { blocks, client, hasHadFault, uses }) {
      if (call !== 'drain') return
      equal(client.toJSON().status, 'closed')
      const hasHadQueries = uses.some(({ call, server }) => call === 'listen' || server?.arrived.length)
      if (!hasHadFault && !hasHadQueries)
        ok(blocks.unblockedSince(began) < 5_000, 'it has waited for nothing')
    },
    onError(use, world) {
      // A drain does not wait for a first connection that has already failed.
      const couldConnect = world.stayedCalm(use) && !world.hasBlockedFirstConnection
      const couldBeSent = world.statuses.includes('ready') || couldConnect
      if (!use.isLate && !world.wasCutShort && couldBeSent && use.call !== 'lookup')
        ok(use.error.code !== 'CLOSED', 'a drain has interrupted it')
    },
  },
  {
    says: '`drain` waits for every query that has arrived until it is answered, even if your program has skipped it.',
    onComplete({ call }, world) {
      if (call !== 'drain' || world.wasCutShort) return
      for (const query of world.uses.flatMap(({ server }) => server?.arrived ?? []))
        if (world.stayedCalm(query) && !world.answers.has(query.text))
          ok(now() - query.at >= 5_000, `it has not waited for the query ${query.text}`)
    },
  },
  {
    says: 'Once all queries are answered and all commands have finished, the client closes at once.',
    onComplete({ call, began }, world) {
      const { answeredAt, blocks, deliveredAt, hasHadFault, uses } = world
      if (call !== 'drain' || hasHadFault) return
      const others = uses.filter((use) => !['drain', 'signal'].includes(use.call))
      const lastReason = Math.max(
        began,
        ...others.map(({ endedAt }) => endedAt ?? now()),
        ...Array.from(deliveredAt, ([text, at]) => answeredAt.get(text) ?? at + 5_000),
        ...unconfirmedAnswers(world).map(({ at }) => at + 5_000),
      )
      ok(blocks.unblockedSince(lastReason) <= 0, `it has waited ${now() - lastReason} ms for nothing`)
    },
  },
  {
    says: 'Milliseconds after which the client closes in any case.',
    ...onEitherEnd(({ call, began, error, timeout = Infinity }, { blocks }) => {
      if (call !== 'drain') return
      ok(blocks.unblockedSince(began + timeout) <= 0, 'it has outlived its timeout')
      if (error) ok(now() - began >= timeout, 'it has failed before its timeout')
    }),
  },
  {
    says: 'all subscribers share one command',
    atEnd({ requests }) {
      ok(requests.filter(({ command }) => command === 'leave').length <= 1, 'leave was sent twice')
    },
  },
]
