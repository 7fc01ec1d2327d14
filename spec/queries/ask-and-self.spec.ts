import { inspect } from 'node:util'
import { expectTypeOf } from 'expect-type'
import { of, tap } from 'rxjs'
import { createClient, respond, SerfError } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { z } from 'zod'
import { agentKinds, serfAgent, stopAll } from '../support/agents/agents'
import { observe } from '../support/observe/recording'
import { failureOf } from '../support/observe/failure'
import { LONG_TIMEOUT } from '../support/observe/long-timeout'
import { valueOf, valuesOf } from '../support/observe/values'
import { TO_FIND_FAILED, until } from '../support/time/until'
import { needs } from '../support/run/needs'

// A dot in a name must not match any character, and a name may be in Latin-1 (`Müller`).
const NAMES = [{ name: 'web.1' }, { name: 'web-1' }, { name: 'M\u{10FEFC}ller' }, { name: 'web-3' }] as const

describe.each(agentKinds)('ask and self, $kind', ({ kind, startCluster }) => {
  // Only Unix's shell can give a real agent a name in Latin-1.
  const { it } = kind === serfAgent.kind ? needs('unix') : globalThis

  it('get one response of one node, or an error that says why there is none', async () => {
    const agents = await startCluster(...NAMES)
    const [first, second, latin, third] = agents
    try {
      using client = createClient({ port: first.port })
      using other = createClient({ port: second.port })
      expect(await valueOf(client.self())).toMatchObject({ name: 'web.1', status: 'alive' })
      expect(await valueOf(other.self())).toMatchObject({ name: 'web-1', status: 'alive' })

      using odd = createClient({ port: latin.port })
      for (const [node, { name }] of [
        [other, second],
        [odd, latin],
      ] as const) {
        observe(node.stream('query:greet').pipe(respond(({ text }) => `hello ${text}`)))
        await valueOf(node.members()) // the agent takes commands in order, so the stream is there
        const answer = () => client.ask(name, 'greet', 'world', { timeout: 1_000, relayFactor: 1 })
        // An answer that crosses the network can get lost.
        await until(
          `an answer of ${name}`,
          async () => (await valueOf(answer()).catch(() => undefined))?.text === 'hello world',
        )
      }

      // An agent on a busy machine may send its ack too late.
      const silent = await until('the ack', async () => {
        const failure = await failureOf(client.ask('web.1', 'greet', '', { timeout: 200 }))
        return failure.reason === 'RECEIVED' && failure
      })
      expect(silent).toBeInstanceOf(SerfError)
      expect(silent).not.toHaveProperty('notSent')
      expect(silent).toMatchObject({
        code: 'NO_RESPONSE',
        reason: 'RECEIVED',
        message: expect.stringMatching(/"web.1" .* within 200 ms .* failed .* lost.* node has failed since/),
      })
      expect(await failureOf(client.ask('web', 'greet'))).toMatchObject({
        code: 'NO_MEMBER',
        notSent: true,
        message: 'ask: the cluster has no member with exactly the name "web"',
      })
      await third.stop()
      await until(
        'web-3 has failed',
        async () =>
          (await valueOf(client.members())).some(
            ({ name, status }) => name === 'web-3' && status === 'failed',
          ),
        TO_FIND_FAILED,
      )
      expect(await failureOf(client.ask('web-3', 'greet'))).toMatchObject({ code: 'NOT_ALIVE' })
    } finally {
      await stopAll(...agents)
    }
  })
})

// A template can put the output of `hostname` into `node_name`, with its newline.
describe.each(agentKinds)('with a newline in the name of a node, $kind', ({ start }) => {
  it.each(['web-1\n', 'web-1\r\n', '\nweb-1', 'web\n1', 'web.1\n\n'])(
    'ask and self find %j, and only by that name',
    async (name) => {
      const agent = await start({ name })
      try {
        using client = createClient({ port: agent.port })
        observe(client.stream('query:ping').pipe(respond(() => 'pong')))
        expect(await valueOf(client.self())).toMatchObject({ name })
        const response = await valueOf(client.ask(name, 'ping', '', { timeout: 10_000 }))
        expect(response).toMatchObject({ from: name, text: 'pong' })
        for (const other of [name.replaceAll('\n', ''), name.replaceAll('\n', ' '), `${name}\n`])
          expect(await failureOf(client.ask(other, 'ping'))).toMatchObject({ code: 'NO_MEMBER' })
      } finally {
        await agent.stop()
      }
    },
  )
})

it('ask and self compare the whole name, where a pattern would match another in Latin-1 too', async () => {
  const [own, other, unknown] = ['M\u{10fefc}ller', 'M\u{10fee4}ller', 'M\u{10fef6}ller'] as const
  await using agent = await TestAgent.start({ name: own, members: [{ name: other, status: 'failed' }] })
  using client = createClient({ port: agent.port })
  expect(await valueOf(client.self())).toMatchObject({ name: own })
  expect(await failureOf(client.ask(other, 'who'))).toMatchObject({ code: 'NOT_ALIVE' })
  expect(await failureOf(client.ask(unknown, 'who'))).toMatchObject({ code: 'NO_MEMBER' })
})

// The bytes of `büro` in UTF-8, and then those of `Müller` in Latin-1. A pattern sees the first `ü` as one character.
needs('unix').it.each(agentKinds)(
  'self and ask find a name that mixes UTF-8 with other bytes, on $kind',
  async ({ start }) => {
    const name = 'b\u{10fec3}\u{10febc}ro-M\u{10fefc}ller'
    await using agent = await start({ name })
    using client = createClient({ port: agent.port })
    observe(client.stream('query:who').pipe(respond(() => 'me')))
    expect(await valueOf(client.self())).toMatchObject({ name })
    expect(await valueOf(client.ask(name, 'who', '', LONG_TIMEOUT))).toMatchObject({ from: name, text: 'me' })
  },
)

it('ask ends with the response, and the client can be closed then', async () => {
  await using agent = await TestAgent.start({ name: 'one' })
  agent.onQuery('who', () => 'me')
  const client = createClient({ port: agent.port })
  const answer$ = client.ask('one', 'who', '', { timeout: 60_000 }).pipe(tap(() => client.close()))
  expect(await valuesOf(answer$)).toMatchObject([{ text: 'me' }])
})

it('ask refuses bad arguments at the call', () => {
  using client = createClient({ port: 1 })
  expect(() => client.ask('', 'greet')).toThrow('the node to ask')
  expect(() => client.ask('a', '')).toThrow(TypeError)
  expect(() => client.ask('a', 'b', '', { timeout: 0 })).toThrow(RangeError)
  expect(() => client.ask('a', 'b', '', { until: 'everyone' } as never)).toThrow(
    'the options of ask: there is no "until"; valid: timeout',
  )
})

it('ask sends its relayFactor', async () => {
  await using agent = await TestAgent.start({ name: 'web-1' })
  using client = createClient({ port: agent.port })
  const requests = observe(agent.requests$)
  agent.onQuery('load', () => '1')
  await valueOf(client.ask('web-1', 'load', '', { relayFactor: 2 }))
  expect(requests.values.at(-1)).toMatchObject({ command: 'query', body: { RelayFactor: 2 } })
})

it('ask with parse emits the data, or fails with an error that has the response and does not print it', async () => {
  await using agent = await TestAgent.start({ name: 'web-1' })
  using client = createClient({ port: agent.port, authKey: '' })
  agent.onQuery('disk', ({ text }) => text)
  const ask = (answer: string) =>
    client.ask('web-1', 'disk', answer, { parse: z.object({ free: z.number() }) })
  const data = await valueOf(ask('{"free":12}'))
  expectTypeOf(data).toEqualTypeOf<{ free: number }>()
  expect(data).toEqual({ free: 12 })
  expect(await valueOf(client.ask('web-1', 'disk', '7', { parse: ({ text }) => Number(text) }))).toBe(7)

  const error = await failureOf(ask('Read-only file system'))
  expect(error).toMatchObject({
    code: 'INVALID_PAYLOAD',
    message: expect.stringMatching(/^ask: .*"web-1".*not JSON/),
  })
  expect(error.response?.text).toBe('Read-only file system')
  expect(inspect(error) + JSON.stringify(error)).not.toContain('Read-only')

  // eslint-disable-next-line @typescript-eslint/no-unsafe-argument -- options of the type `any` have no `parse`
  const response = await valueOf(client.ask('web-1', 'disk', 'ok', JSON.parse('{}')))
  expect(response.text).toBe('ok')
  const double: Pick<typeof client, 'ask'> = { ask: () => of(response) }
  expect(await valueOf(double.ask('web-1', 'disk'))).toBe(response)
})
