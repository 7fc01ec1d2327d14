import { PassThrough } from 'node:stream'
import { take, toArray } from 'rxjs'
import { createClient } from 'serfx'
import { events, ofQuery, ofUser } from 'serfx/handler'
import { TestAgent } from 'serfx/testing'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { Intake } from '../support/peers/intake'
import { until } from '../support/time/until'
import { header, pack } from '../support/wire/pack'

/** All that a program gets if it passes on `payload.buffer`. */
const wholeBuffer = ({ payload }: { payload: Buffer }) => Buffer.from(payload.buffer).toString('latin1')

describe.each([0, 1, 64, 65, 400])('the buffer of a payload of %i bytes has no other data', (size) => {
  const text = 'x'.repeat(size)

  it('in events, queries and responses', async () => {
    await using agent = await TestAgent.start()
    using client = createClient({ port: agent.port, authKey: '' })
    agent.onQuery('load', () => text)
    const streamed = valueOf(client.stream('user', 'query').pipe(take(2), toArray()))
    await agent.streaming('user', 'query')
    agent.userEvent('order', text)
    const response = await valueOf(client.query('load', text))
    expect([...(await streamed), response].map(wholeBuffer)).toEqual([text, text, text])
  })

  it("in TestAgent's handlers", async () => {
    await using agent = await TestAgent.start()
    using client = createClient({ port: agent.port, authKey: '' })
    const seen: string[] = []
    agent.onUserEvent('order', (event) => void seen.push(wholeBuffer(event)))
    agent.onQuery('load', (query) => String(seen.push(wholeBuffer(query))))
    await valueOf(client.event('order', text))
    await valueOf(client.query('load', text))
    await until('both handlers have run', () => seen.length === 2)
    expect(seen).toEqual([text, text])
  })

  it('in a script, not even the newline that the agent has added', async () => {
    const [stdin, stdout] = [`${text}\n`, new PassThrough()]
    const user$ = events({ env: { SERF_EVENT: 'user', SERF_USER_EVENT: 'order' }, stdin })
    const query$ = events({ env: { SERF_EVENT: 'query', SERF_QUERY_NAME: 'load' }, stdin, stdout })
    const seen = [await valueOf(user$.pipe(ofUser())), await valueOf(query$.pipe(ofQuery()))]
    expect(seen.map(wholeBuffer)).toEqual([text, text])
  })
})

describe.each([
  ['text', (index: number) => Buffer.from(`sample ${index}`.padEnd(300))],
  ['bytes', (index: number) => Buffer.alloc(300, index).fill(0xff, 0, 1)],
])('in a burst, payloads of %s have their own buffers, which the next chunk leaves alone', (_, payloadOf) => {
  const payloads = Array.from({ length: 200 }, (_, index) => payloadOf(index))

  it.each([
    ['user', { Event: 'user', Name: 'order' }],
    ['query', { Event: 'query', Name: 'load' }],
    ['response', { Type: 'response', From: 'web-1' }],
  ])('%s', (type, fields) => {
    using intake = new Intake()
    const { connection } = intake
    const seen = observe<{ payload: Buffer; text: string }>(
      type === 'response' ? connection.query('load') : connection.stream('user', 'query'),
    )
    const records = payloads.flatMap((Payload) => [header(1), pack({ ...fields, Payload })])
    const chunk = Buffer.concat([header(1), ...records])
    intake.read(chunk)
    chunk.fill(0)
    expect(seen.values.map(wholeBuffer)).toEqual(payloads.map((payload) => payload.toString('latin1')))
    expect(seen.values.map(({ text }) => text)).toEqual(payloads.map(String))
  })
})
