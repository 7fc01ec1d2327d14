import { firstValueFrom, share, Subject } from 'rxjs'
import { valueOf, valuesOf } from '../../support/observe/values'
import { oneByOne, together, type Workload } from '../workload'

export const TAGS = {
  'the earlier tags and checks of a keepTags that goes on': (world) => {
    const { client } = world
    const tags = new Subject<Record<string, string>>()
    const kept$ = client.keepTags(tags).pipe(share())
    kept$.subscribe()
    return oneByOne(async (name) => {
      const isSet = firstValueFrom(kept$)
      tags.next({ [name]: name })
      await isSet
      await valueOf(client.tags({ other: name }))
      await world.pass(3) // until the next check
    })
  },

  'a keepTags that was unsubscribed': ({ client }) =>
    oneByOne((name) => firstValueFrom(client.keepTags({ round: name }))),

  // Each one waits a second for other programs, so the rounds run together.
  'a keepTags that has removed its tags': ({ client }) =>
    together((name) => {
      const until = new Subject<void>()
      const kept$ = client.keepTags({ round: name }, { until }).pipe(share())
      kept$.subscribe(() => until.next())
      return valuesOf(kept$)
    }),
} satisfies Record<string, Workload>
