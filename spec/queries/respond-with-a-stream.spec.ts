import { spawn } from 'node:child_process'
import { PassThrough, Readable } from 'node:stream'
import { of } from 'rxjs'
import { createClient, type Payload, respond } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { observe } from '../support/observe/recording'
import { valuesOf } from '../support/observe/values'
import { recordWarnings } from '../support/observe/warnings'

/** The answer of a service, or else the `reason` or the message of its error. */
async function answerOf(project: () => unknown): Promise<string | undefined> {
  await using agent = await TestAgent.start()
  using client = createClient({ port: agent.port, authKey: '' })
  const onError = (error: unknown) => (error as { reason?: string }).reason ?? (error as Error).message
  const handled = observe(client.stream('query').pipe(respond(project as () => string, { onError })))
  await agent.streaming('query')
  const answer = agent.query('health', '', { timeout: 20_000 })
  await handled.reaches(1)
  await agent.stop()
  return (await answer)?.text
}

const TWO_LINES = "console.log('ok'); setTimeout(() => console.log('DOWN'), 100)"

function* endless(): Generator<string> {
  for (;;) yield 'y\n'.repeat(100)
}

it.each<[string, () => unknown, string | undefined]>([
  ['the stdout of a child', () => spawn(process.execPath, ['-e', TWO_LINES]).stdout, 'ok\nDOWN\n'],
  ['a character in two pieces', () => Readable.from([Buffer.of(0xc3), Buffer.of(0xbc)]), 'ü'],
  ['a promise of a stream', () => Promise.resolve(Readable.from(['a', '', 'b'])), 'ab'],
  ['a ReadableStream', () => Readable.toWeb(Readable.from(['a', 'b'])), 'ab'],
  ['a stream with a length', () => Object.assign(Readable.from(['a', 'b']), { length: 2 }), 'ab'],
  ['an empty stream', () => Readable.from([]), ''],
  ['a stream that fails', () => new PassThrough().destroy(new Error('broken')), 'broken'],
])('respond reads a stream to its end: %s', async (_, project, expected) => {
  using warnings = recordWarnings()
  expect(await answerOf(project)).toBe(expected)
  expect(warnings.messages).toEqual([])
})

function* letters() {
  yield* ['a', 'b']
}

async function* asyncLetters() {
  for (const letter of letters()) yield await Promise.resolve(letter)
}

it.each([
  ['a generator', letters],
  ['an async generator', asyncLetters],
])('respond refuses %s, and sends all its values with Readable.from', async (_, generator) => {
  expect(await answerOf(generator)).toContain('Readable.from(generator())')
  expect(await answerOf(() => Readable.from(generator()))).toBe('ab')
})

it('respond stops reading a stream that is too large for an answer', async () => {
  const stream = Readable.from(endless())
  expect(await answerOf(() => stream)).toBe('TOO_LARGE')
  expect(stream.destroyed).toBe(true)
})

it('respond does not cut a long stream short for a query with its own respond', async () => {
  const send = jest.fn((answer?: Payload) => of(answer))
  const pieces = Array<string>(20).fill('x'.repeat(1_000))
  await valuesOf(of({ respond: send }).pipe(respond(() => Readable.from(pieces))))
  expect(send.mock.calls[0]?.[0]).toHaveLength(20_000)
})
