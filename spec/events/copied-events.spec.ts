import { map, pipe, take } from 'rxjs'
import { type CommonEvent, createClient, ofQuery, respond, type SerfEvent } from 'serfx'
import { events, respond as respondInScript } from 'serfx/handler'
import { PassThrough } from 'node:stream'
import { agentKinds, stopAll } from '../support/agents/agents'
import { observe } from '../support/observe/recording'
import { valueOf, valuesOf } from '../support/observe/values'
import { until } from '../support/time/until'

const UNANSWERABLE = 'respond: a query from JSON or another thread cannot be answered'
const later = map((event: CommonEvent) => ({ ...event, at: 5 }))

describe.each(agentKinds)('events are data, $kind', ({ start }) => {
  it('copies keep text and answer, posted ones their text', async () => {
    const agent = await start()
    try {
      using client = createClient({ port: agent.port })
      const seen = observe(client.stream(['user', 'query:kept', 'query:mixed']))
      const posted: unknown[] = []
      const kept = observe(
        client.stream('query:kept').pipe(
          map((query) => ({ ...query, at: 5 })),
          respond(({ text, at }) => `${text} ${at}`),
        ),
      )
      // The operator of a script has another copy of the code.
      observe(
        client.stream('query:mixed').pipe(
          map((query) => ({ ...query })),
          respondInScript(({ text }) => text),
        ),
      )
      observe(
        client.stream('query:posted').pipe(
          map((query): SerfEvent => structuredClone(query)),
          respond(({ text }) => text, { onError: (error) => void posted.push(error) }),
        ),
      )
      await valueOf(client.event('deploy', 'v1 ü'))
      const ask = (name: string, timeout: number) =>
        valuesOf(client.query(name, 'now', { timeout, until: { responses: 1 } }))
      expect((await ask('kept', 10_000)).map(({ text }) => text)).toEqual(['now 5'])
      expect((await ask('mixed', 10_000)).map(({ text }) => text)).toEqual(['now'])
      expect(await ask('posted', 300)).toEqual([])
      // A query may end before the agent has delivered it.
      await until('the posted query has come', () => posted.length > 0)
      expect(posted).toEqual([expect.objectContaining({ message: expect.stringContaining(UNANSWERABLE) })])

      await seen.reaches(3)
      for (const event of seen.values) {
        const text = event.type === 'user' ? 'v1 ü' : 'now'
        expect({ ...event }).toMatchObject({ text })
        expect(structuredClone(event)).toMatchObject({ text })
        expect(JSON.parse(JSON.stringify(event))).toMatchObject({ text })
      }
      expect(kept.values).toHaveLength(1)
    } finally {
      await stopAll(agent)
    }
  })
})

it('a pipeline that copies its events answers in a script too', async () => {
  const stdout = new PassThrough()
  const env = { SERF_EVENT: 'query', SERF_QUERY_NAME: 'kept' }
  const answering = pipe(
    later,
    ofQuery('kept'),
    respond(({ text }) => text.toUpperCase()),
    take(1),
  )
  await valueOf(events({ env, stdin: 'foo\n', stdout }).pipe(answering))
  expect(String(stdout.read())).toBe('FOO')
})
