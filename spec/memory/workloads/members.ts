import assert from 'node:assert/strict'
import { promisify } from 'node:util'
import { first, firstValueFrom } from 'rxjs'
import { filterMembers, memberChanges } from 'serfx'
import { valueOf } from '../../support/observe/values'
import { oneByOne, withAgent, type Workload } from '../workload'

export const MEMBERS = {
  'the subscribers and earlier lists of membership': (world) => {
    const { client } = world
    client.membership({ resync: 500 }).subscribe()
    return oneByOne(async () => {
      await firstValueFrom(client.membership({ resync: 500 }))
      await firstValueFrom(client.membership()) // This one has no other subscriber.
      await world.pass(1)
    })
  },

  'host names': (world) => {
    const lookup = promisify(world.client.lookup)
    return oneByOne(async (name) => {
      assert.equal((await lookup('web.role.serf')).address, '127.0.0.1')
      await assert.rejects(lookup(`${name}.node.serf`), { code: 'ENOTFOUND' })
      await world.pass(2) // After a second, `lookup` stops following the members.
    })
  },

  'members that have been reaped': withAgent('reaping', (world) => {
    const { client } = world
    const lookup = promisify(client.lookup)
    client
      .membership()
      .pipe(filterMembers({ status: 'alive' }), memberChanges())
      .subscribe()
    async function change(event: 'add' | 'reap', name: string) {
      await valueOf(client.event(event, name))
      const changed$ = client.membership().pipe(first((members) => members.has(name) === (event === 'add')))
      await world.passUntil(valueOf(changed$))
    }
    return oneByOne(async (name) => {
      await change('add', name)
      await lookup(`${name}.node.serf`)
      await change('reap', name)
    })
  }),
} satisfies Record<string, Workload>
