import { Readable } from 'node:stream'
import { filter, firstValueFrom, merge, mergeMap, share } from 'rxjs'
import { parse, type QueryEvent, respond } from 'serfx'
import { LONG_TIMEOUT } from '../../support/observe/long-timeout'
import { valueOf, valuesOf } from '../../support/observe/values'
import { oneByOne, together, type Workload } from '../workload'

const UNTIL_ANSWERED = { ...LONG_TIMEOUT, until: { responses: 1 } }

const ANSWERS: Record<string, (query: QueryEvent) => string | Promise<string> | Readable> = {
  text: ({ name }) => name,
  promise: ({ name }) => Promise.resolve(name),
  stream: ({ name }) => Readable.from([name]),
  tooLarge: ({ name }) => name.padEnd(2_000),
  error: ({ name }) => Promise.reject(new Error(name)),
}

export const QUERIES = {
  'queries that it has sent': ({ client }) => {
    client
      .stream('query:echo')
      .pipe(respond(({ text }) => text))
      .subscribe()
    return together(async (name) => {
      const { name: node } = await valueOf(client.self())
      await valueOf(client.query('echo', name, UNTIL_ANSWERED))
      await valueOf(client.ask(node, 'echo', name, LONG_TIMEOUT))
      await valueOf(client.gather('echo', name, LONG_TIMEOUT))
      await valuesOf(client.queryProgress('echo', name, LONG_TIMEOUT))
      await firstValueFrom(client.query(name, '', { ...LONG_TIMEOUT, requestAck: true })) // given up after the ack
      // Nobody answers these, so they last until their deadline.
      await valuesOf(client.query(name, '', { timeout: 10 }))
      await valueOf(client.gather(name, '', { timeout: 10, retries: 1 }))
    })
  },

  'queries that it has answered': ({ client }) => {
    const onError = () => 'failed'
    const queries$ = client.stream('query')
    merge(
      queries$.pipe(respond((query) => ANSWERS[query.text]?.(query), { onError })),
      queries$.pipe(
        filter(({ text }) => text.startsWith('{')),
        parse(({ text }) => JSON.parse(text) as unknown, { onError }),
        mergeMap((query) => query.respond('parsed')),
      ),
    ).subscribe()
    return oneByOne(async (name) => {
      for (const payload of [...Object.keys(ANSWERS), '{}', '{ invalid'])
        await valueOf(client.query(name, payload, UNTIL_ANSWERED))
    })
  },

  'queries that it has not answered': ({ client }) => {
    const queries$ = client.stream('query').pipe(share())
    merge(queries$, client.stream('*')).subscribe()
    return oneByOne(async (name) => {
      const arrived = firstValueFrom(queries$)
      await Promise.all([
        arrived,
        firstValueFrom(client.query(name, '', { ...LONG_TIMEOUT, requestAck: true })),
      ])
    })
  },
} satisfies Record<string, Workload>
