import { firstValueFrom, merge } from 'rxjs'
import { failureOf } from '../../support/observe/failure'
import { valueOf } from '../../support/observe/values'
import { oneByOne, type Workload } from '../workload'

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

  'streams that have failed': (world) => {
    const { client, clock } = world
    world.isRefusing = true
    return oneByOne(async (name) => {
      const endless = [client.stream(`user:${name}`), client.membership(), client.keepTags({ name })]
      const failures = Promise.all(endless.map((each$) => failureOf(each$)))
      await clock.step(0)
      await failures
    })
  },
} satisfies Record<string, Workload>
