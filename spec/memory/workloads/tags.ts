import assert from 'node:assert/strict'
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

  'a keepTags that has removed its tags': ({ client }) => {
    client.keepTags({ role: 'web' }).subscribe() // This one gets the questions for other programs.
    // Each round waits a second for other programs, so they run together.
    return together(async (name) => {
      const tag = name.slice(-5) // All tags must fit into 512 bytes.
      const until = new Subject<void>()
      const kept$ = client.keepTags({ [tag]: '1' }, { until }).pipe(share())
      kept$.subscribe(() => until.next())
      await valuesOf(kept$)
      assert.equal((await valueOf(client.self())).tags[tag], undefined)
    })
  },
} satisfies Record<string, Workload>
