import { deepEqual, equal, match, ok } from 'node:assert/strict'
import type { ManualPromise } from './promise'

/** The events of a burst, in the order in which the agents have got them. */
const indexesOf = (burst: string, ids: readonly string[]): number[] =>
  ids.filter((id) => id.startsWith(`${burst}.`)).map((id) => Number(id.slice(burst.length + 1)))

export const EVENT_PROMISES: ManualPromise[] = [
  {
    says: 'While 250 events are waiting for gossip, `event` fails with `TOO_MANY_EVENTS`, and sends nothing.',
    onError({ error }, { agents, mayBeChecked }) {
      if (error.code !== 'TOO_MANY_EVENTS') return
      ok(error.notSent, 'it lacks notSent')
      ok(mayBeChecked, 'it was within the limits')
      ok(
        agents.some(({ wasFull }) => wasFull),
        'no queue was full',
      )
    },
    onComplete({ call }, { agents }) {
      if (call === 'burst') ok(!agents.every(({ wasAlwaysFull }) => wasAlwaysFull), 'it was not refused')
    },
  },
  {
    says: "After every 20 events, it reads the agent's Lamport clock",
    atEnd({ blocks, hasHadFault, mayBeChecked, plan, requests }) {
      const countOf = (name: string): number => requests.filter(({ command }) => command === name).length
      const hasWholeFlow = plan.steps.some(({ name }) => name === 'flow') && countOf('event') >= 150
      if (hasWholeFlow && !hasHadFault && !mayBeChecked && !blocks.anySince(0))
        ok(countOf('stats') >= 5, 'a flow has not read the clock')
    },
  },
  {
    says: 'The message names the command',
    onError({ call, error }) {
      if (call === 'event' || call === 'burst') match(error.message, /^event: (?!stats)/)
    },
  },
  {
    says: 'It checks again after each reconnect.',
    atRest(world) {
      const { client, connectedAt, requests } = world
      const mayHaveWarned = requests.some(({ scripts }) => scripts.some((key) => !key.startsWith('member')))
      if (mayHaveWarned || world.running('listen').length === 0 || client.toJSON().status !== 'ready') return
      ok(
        requests.some(({ command, at }) => command === 'stats' && at >= (connectedAt.at(-1) ?? 0)),
        'it has not asked for the scripts on this connection',
      )
    },
  },
  {
    says: 'they keep their order and their `timeout`',
    atEnd({ hasHadFault, requests, uses }) {
      const ids = requests.filter(({ command }) => command === 'event').map(({ id }) => id)
      for (const { id } of uses.filter(({ call }) => call === 'burst')) {
        const indexes = indexesOf(id, ids)
        equal(new Set(indexes).size, indexes.length, 'an event was sent twice')
        if (!hasHadFault) deepEqual(indexes, [...indexes.keys()])
      }
    },
  },
  {
    says: "the client prints a warning with the script's filter, and goes on",
    atEnd({ uses, warnings }) {
      const streams = uses.filter(({ call, server }) => call === 'listen' || server)
      for (const warning of warnings) {
        const [, script] = /has a script for "(\*|\w+)/.exec(warning) ?? []
        if (script !== undefined)
          ok(
            streams.some(({ filter = '' }) => script === '*' || filter.includes(script)),
            warning,
          )
      }
    },
  },
  {
    says: 'an answer that is too late or loses its connection only causes a warning',
    atEnd({ blocks, hasHadFault, warnings }) {
      if (!hasHadFault && !blocks.anySince(0))
        deepEqual(
          warnings.filter((warning) => warning.startsWith('an answer')),
          [],
        )
    },
  },
]
