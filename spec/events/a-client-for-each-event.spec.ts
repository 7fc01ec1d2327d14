import { merge } from 'rxjs'
import { createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { Client } from '../../lib/client/client'
import { observe } from '../support/observe/recording'
import { valuesOf } from '../support/observe/values'
import { numbers, withQueue } from '../support/peers/gossip-queue'

function withNewClients() {
  const setUp = withQueue()
  const { agent, clock } = setUp
  const newClient = (host = 'agent') =>
    new Client({ host, port: 1, socket: agent.dial }, { clock, random: () => 1 })
  const publish = (count: number) => numbers(count).map(() => observe(newClient().event('page')))
  return { ...setUp, newClient, publish }
}

it('a loop that makes a client for each event is refused like one client', async () => {
  const { agent, clock, publish } = withNewClients()
  const events = []
  for (let count = 0; count < 300; count++) {
    events.push(...publish(1))
    await clock.pass(0)
  }
  expect(agent.asked('event')).toHaveLength(250)
  for (const { error } of events.slice(250))
    expect(error).toMatchObject({ code: 'TOO_MANY_EVENTS', notSent: true })
})

it('new clients that ask at the same moment do not all get the same room', async () => {
  const { agent, clock, publish } = withNewClients()
  const events = publish(600)
  await clock.pass(0)
  const sent = agent.asked('event').length
  expect(sent).toBeGreaterThanOrEqual(250)
  expect(sent).toBeLessThanOrEqual(370)
  expect(events.filter(({ error }) => error)).toHaveLength(600 - sent)
})

it('a TestAgent refuses none of them', async () => {
  await using agent = await TestAgent.start({ members: [{ name: 'web-2' }] })
  const clients = numbers(400).map(() => createClient({ port: agent.port, authKey: '', timeout: 120_000 }))
  try {
    expect(await valuesOf(merge(...clients.map(({ event }) => event('page'))), 120_000)).toHaveLength(400)
  } finally {
    for (const client of clients) client.close()
  }
})

it('a steady flow of new clients does not ask', async () => {
  const { agent, clock, publish, queue } = withNewClients()
  queue.length = 1_000
  for (let second = 0; second < 10; second++) {
    publish(40)
    await clock.pass(1_000)
  }
  expect([agent.asked('event').length, agent.asked('stats').length]).toEqual([400, 0])
})

it("one client's flood does not refuse the first event of another", async () => {
  const { clock, newClient, send } = withNewClients()
  const flood = send(1_000)
  await clock.pass(0)
  const alert = observe(newClient().event('alert'))
  await clock.pass(0)
  expect([flood.at(-1)?.error, alert.completed]).toMatchObject([{ code: 'TOO_MANY_EVENTS' }, true])
})

it('a flood of new clients refuses neither an older client, nor one of another address', async () => {
  const { client, clock, newClient, publish, send } = withNewClients()
  send(1)
  const flood = publish(400)
  await clock.pass(0)
  const alerts = [client, newClient('other')].map(({ event }) => observe(event('alert')))
  await clock.pass(0)
  expect(flood.at(-1)?.error).toMatchObject({ code: 'TOO_MANY_EVENTS' })
  expect(alerts.map(({ completed }) => completed)).toEqual([true, true])
})

it('a clock that fake timers turn back does not use up the allowance', async () => {
  const { agent, clock, publish } = withNewClients()
  await clock.pass(3_600_000)
  publish(1)
  clock.block(-3_600_000)
  publish(100)
  await clock.pass(0)
  expect([agent.asked('event').length, agent.asked('stats').length]).toEqual([101, 0])
})
