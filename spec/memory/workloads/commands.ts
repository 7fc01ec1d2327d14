import assert from 'node:assert/strict'
import { merge, mergeMap, range } from 'rxjs'
import type { Client } from 'serfx'
import { failureOf } from '../../support/observe/failure'
import { valueOf, valuesOf } from '../../support/observe/values'
import { turn } from '../../support/time/turn'
import { oneByOne, type Workload } from '../workload'

/** One command for each way in which a client runs them: directly, in steps, in a queue, on a second connection. */
const commandsOf = (client: Client, name: string) => [
  client.members(),
  client.getCoordinate(name),
  client.event(name, name),
  client.self(),
  client.nearest(),
  client.membersFiltered({ name: new RegExp(name) }),
  client.tags({ round: name }),
  client.listKeys(),
]

export const COMMANDS = {
  'commands that succeed': ({ client }) => oneByOne((name) => valuesOf(merge(...commandsOf(client, name)))),

  // Beyond 120 events at once, a client first asks its agent.
  'events that have waited for their turn': ({ client }) =>
    oneByOne((name) => valuesOf(range(125).pipe(mergeMap(() => client.event(name))))),

  'commands that fail': ({ client }) =>
    oneByOne(async (name) => {
      const tooLarge = name.padEnd(2_000)
      await failureOf(client.event(name, tooLarge))
      await failureOf(client.query(name, tooLarge))
      await failureOf(client.tags({ [name]: tooLarge }))
      await failureOf(client.useKey(Buffer.from(name.padEnd(16)).toString('base64')))
      await failureOf(client.ask(name, name))
    }),

  'commands that time out': (world) => async (names) => {
    const { client, clock } = world
    async function timeOut(pass: (ms: number) => Promise<void>) {
      const commands = names.flatMap((name) => [client.members(), client.event(name), client.self()])
      const failures = Promise.all(commands.map((command$) => failureOf(command$)))
      await pass(10_000)
      for (const { code } of await failures) assert.equal(code, 'TIMEOUT')
    }
    await valueOf(client.stats())
    await world.disconnect()
    await timeOut((ms) => clock.step(ms)) // while they wait for a connection
    await world.reconnect()
    await timeOut((ms) => world.freezeFor(ms)) // while they wait for a reply
  },

  'commands that are given up': ({ client }) =>
    oneByOne(async (name) => {
      const start = () => merge(...commandsOf(client, name)).subscribe()
      start().unsubscribe() // before they are written
      const written = start()
      await turn()
      written.unsubscribe()
      await valueOf(client.stats())
    }),
} satisfies Record<string, Workload>
