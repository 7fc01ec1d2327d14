import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { first, firstValueFrom, merge, share } from 'rxjs'
import { failureOf } from '../../support/observe/failure'
import { valueOf } from '../../support/observe/values'
import { oneByOne, type Workload } from '../workload'

const TRACES = 'tracing:serfx:command:asyncEnd'

export const STREAMS = {
  'the subscribers and events of a stream that goes on': ({ client }) => {
    client.stream('user').subscribe()
    return oneByOne(async (name) => {
      merge(client.stream('user'), client.status$, client.gaps$, client.draining$).subscribe().unsubscribe()
      await valueOf(client.stats()) // The agent has accepted the stream by then.
      await Promise.all([firstValueFrom(client.stream('user')), valueOf(client.event(name, name))])
    })
  },

  'streams and monitors that have lost their last subscriber': ({ client }) =>
    oneByOne(async (name) => {
      const streams = merge(client.stream('user:same'), client.stream(`user:${name}`)).subscribe()
      await firstValueFrom(client.monitor())
      streams.unsubscribe()
    }),

  // A client remembers the latest 512 lines, so the warm-up must cause more.
  'the older lines of a monitor that goes on': ({ client }) => {
    const lines$ = client.monitor().pipe(share())
    lines$.subscribe()
    return async (names) => {
      for (let count = 0; count < 520; count++) {
        const name = `${names[0]}-${count}`
        const logged$ = lines$.pipe(first((line) => line.endsWith(name)))
        await Promise.all([valueOf(logged$), valueOf(client.event(name))])
      }
    }
  },

  'traced commands and streams': ({ client }) =>
    oneByOne(async (name) => {
      const listener = () => undefined
      subscribe(TRACES, listener)
      await Promise.all([firstValueFrom(client.stream('user')), valueOf(client.event(name))])
      await failureOf(client.event(name.padEnd(2_000)))
      unsubscribe(TRACES, listener)
    }),

  'streams that have failed': (world) => {
    const client = world.newClient() // Its streams fail, because it has never been connected.
    return oneByOne(async (name) => {
      world.isRefusing = true
      const endless = [client.stream(`user:${name}`), client.membership(), client.keepTags({ name })]
      const failures = Promise.all(endless.map((each$) => failureOf(each$)))
      await world.clock.step(0)
      await failures
      world.isRefusing = false
    })
  },
} satisfies Record<string, Workload>
