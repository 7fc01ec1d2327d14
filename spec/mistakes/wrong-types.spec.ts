import { Socket } from 'node:net'
import { Readable } from 'node:stream'
import { of } from 'rxjs'
import { createClient, parse, respond } from 'serfx'
import { AsyncJob } from 'serfx/jobs'
import { TestAgent } from 'serfx/testing'
import { observe } from '../support/observe/recording'
import { thrown } from '../support/observe/thrown'

it.each<[string, () => unknown, string]>([
  [
    'a socket instead of a function',
    () => createClient({ socket: new Socket() as never }),
    'the option socket must be a function',
  ],
  [
    'a logger as onError',
    () => parse(({ text }) => text, { onError: console as never }),
    'the option onError must be a function',
  ],
  [
    'a function as the command of a job',
    () => new AsyncJob({ command: String as never, state: 'job.json' }),
    'command must be a string or an array',
  ],
])('%s is a TypeError that names the mistake', (_what, call, message) => {
  expect(call).toThrow(TypeError)
  expect(call).toThrow(message)
})

const WITH_MAPS = 'write JSON.stringify(value), after converting any Map, Set or Error in it'

it.each<[string, unknown, string]>([
  ['an object', { version: 2 }, WITH_MAPS],
  ['an object with a Map, like the result of gather', { values: new Map([['web-1', '0.7']]) }, WITH_MAPS],
  ['an object with an Error', { error: new Error('disk full') }, WITH_MAPS],
  ['a list', ['api'], WITH_MAPS],
  ['a number', 7, 'write JSON.stringify(value)'],
  ['null', null, 'write JSON.stringify(value)'],
  ['a Date', new Date(0), 'write JSON.stringify(value)'],
  ['an ArrayBuffer', new ArrayBuffer(4), 'write new Uint8Array(value)'],
  ['a promise', Promise.resolve('v2'), 'await it first'],
  ["a library's promise", { then: () => undefined }, 'await it first'],
  ['a Map', new Map([['version', 2]]), 'send Array.from(value) as JSON'],
  ['an iterator', ['api'].values(), 'send Array.from(value) as JSON'],
  ['a Blob', new Blob(['v2']), 'get its text or bytes first'],
  [
    'a Float32Array',
    Float32Array.of(0.5),
    'write new Uint8Array(value.buffer, value.byteOffset, value.byteLength)',
  ],
  ['an Error', new Error('disk full'), 'get its text or bytes first'],
  ['a stream', Readable.from(['v2']), 'get its text or bytes first'],
  ['an Observable', of('v2'), 'get its text or bytes first'],
])('%s as a payload is a TypeError whose advice keeps the contents', (_what, payload, advice) => {
  using client = createClient()
  for (const send of [client.event, client.query]) {
    const error = thrown(() => send('deploy', payload as never))
    expect(String(error).split(': ')).toEqual([
      'TypeError',
      expect.stringMatching(/^a payload must be/),
      advice,
    ])
  }
})

it('the advice for an object does not run its getters', () => {
  using client = createClient()
  const get = jest.fn()
  const payload = Object.defineProperty({}, 'values', { get, enumerable: true })
  expect(() => client.event('deploy', payload as never)).toThrow(WITH_MAPS)
  expect(get).not.toHaveBeenCalled()
})

it('an object as the answer of respond is a TypeError that suggests JSON.stringify', async () => {
  await using agent = await TestAgent.start()
  using client = createClient({ port: agent.port })
  const answering = observe(client.stream('query').pipe(respond(() => ({ load: 1 }) as never)))
  await agent.streaming('query')
  observe(client.query('load'))
  await answering.ends()
  expect(answering.error).toBeInstanceOf(TypeError)
  expect(answering.error).toHaveProperty('message', expect.stringContaining(WITH_MAPS))
})
