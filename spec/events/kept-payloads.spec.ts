import { take, toArray } from 'rxjs'
import { createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { Intake } from '../support/peers/intake'
import { header, pack } from '../support/wire/pack'

it.each([1, 64, 65, 400])('a payload of %i bytes that is kept holds no other memory', async (size) => {
  await using agent = await TestAgent.start()
  using client = createClient({ port: agent.port, authKey: '' })
  const text = 'x'.repeat(size)
  agent.onQuery('load', () => text)
  const streamed = valueOf(client.stream('user', 'query').pipe(take(2), toArray()))
  await agent.streaming('user', 'query')
  agent.userEvent('order', text)
  const response = await valueOf(client.query('load', text))

  const held = [...(await streamed), response].map(({ payload }) => payload.buffer.byteLength)
  expect(held).toEqual([size, size, size])
})

it("in a flood, payloads share Node's pool, and keep their bytes when the socket reuses its buffer", () => {
  using intake = new Intake()
  const events = observe(intake.connection.stream('user'))
  const payloads = Array.from({ length: 200 }, (_, index) => Buffer.alloc(300, index))
  const records = payloads.flatMap((Payload) => [header(1), pack({ Event: 'user', Name: 'order', Payload })])
  const chunk = Buffer.concat([header(1), ...records])
  intake.read(chunk)
  chunk.fill(0)
  expect(events.values.map(({ payload }) => payload)).toEqual(payloads)
  expect(new Set(events.values.map(({ payload }) => payload.buffer)).size).toBeLessThan(10)
})
