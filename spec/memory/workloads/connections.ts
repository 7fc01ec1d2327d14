import assert from 'node:assert/strict'
import { firstValueFrom, merge, type Observable } from 'rxjs'
import { type Client, connect, respond } from 'serfx'
import { LONG_TIMEOUT } from '../../support/observe/long-timeout'
import { valueOf } from '../../support/observe/values'
import { IGNORE, oneByOne, type Workload } from '../workload'

/** What a service subscribes to for its whole life. The agent already has the tag, so no member event comes. */
const serviceOf = (client: Client, query: string): Observable<unknown> =>
  merge(
    client.stream(`query:${query}`).pipe(respond(() => 'ok')),
    client.membership(),
    client.keepTags({ role: 'web' }),
    client.gaps$,
  )

export const CONNECTIONS = {
  'earlier connections': (world) => {
    const { client } = world
    serviceOf(client, 'load').subscribe()
    return oneByOne(async (name) => {
      await valueOf(client.stats())
      client.event(name).subscribe(IGNORE)
      const resumed = Promise.all([firstValueFrom(client.gaps$), valueOf(client.members())])
      await world.disconnect()
      client.members().subscribe().unsubscribe() // given up while it waits for a connection
      await world.reconnect()
      await resumed
      await world.pass(1) // `membership` reads the list again.
    })
  },

  'connections that it has closed for lack of use': ({ client, clock }) =>
    oneByOne(async () => {
      await valueOf(client.stats())
      await clock.step(60_000)
      assert.equal(await firstValueFrom(client.status$), 'idle')
    }),

  'other clients that were closed': (world) =>
    oneByOne(async (name) => {
      for (const ending of ['close', 'drain']) {
        const client = world.newClient()
        const query = `${name}-${ending}`
        serviceOf(client, query).subscribe()
        await valueOf(client.event(name))
        await firstValueFrom(client.membership())
        await firstValueFrom(client.query(query, '', LONG_TIMEOUT))
        client.stats().subscribe(IGNORE)
        if (ending === 'close') client.close()
        else await valueOf(client.drain({ timeout: 3_600_000 }))
      }
      await valueOf(connect(world.address, ({ members }) => members()))
    }),
} satisfies Record<string, Workload>
