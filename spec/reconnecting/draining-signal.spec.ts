import type { Client } from 'serfx'
import { observe } from '../support/observe/recording'
import { virtualClient } from '../support/peers/virtual-client'

it.each<[string, (client: Client) => unknown]>([
  ['close', (client) => client.close()],
  ['drain', (client) => observe(client.drain())],
  ['leave', (client) => observe(client.leave())],
])('draining$ emits and completes for a subscriber that comes after %s()', async (_name, end) => {
  const { client, clock } = virtualClient()
  const early = observe(client.draining$)
  end(client)
  await early.ends()
  const late = observe(client.draining$)
  await clock.pass(0)
  expect(late).toMatchObject({ values: [undefined], completed: true })
})
