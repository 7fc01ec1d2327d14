import { join } from 'node:path'
import { PassThrough, Writable } from 'node:stream'
import { of } from 'rxjs'
import { events, ofQuery, respond, type ScriptQueryEvent } from 'serfx/handler'
import { runHandler } from 'serfx/testing'
import { ask, askUntilAnswered } from '../support/agents/ask'
import { SerfAgent } from '../support/agents/serf-agent'
import { valueOf, valuesOf } from '../support/observe/values'
import { needs } from '../support/run/needs'
import { scriptFolder } from '../support/run/packed'
import { runScript, type ScriptResult } from '../support/run/run-script'
import { scriptCommand } from '../support/run/script-command'
import { until } from '../support/time/until'

const folder = scriptFolder('handler')
const script = (name: string): string => join(folder, name)
const query = (name: string) => ({ SERF_EVENT: 'query', SERF_QUERY_NAME: name })

/** What is printed, in hexadecimal digits, since it may be anything. */
const shown = ({ status, stdout, stderr }: ScriptResult) => [status, stdout.toString('hex'), stderr]
const printed = (output: string | Uint8Array) => [0, Buffer.from(output).toString('hex'), '']

const queryOf = (stdout: NodeJS.WritableStream): Promise<ScriptQueryEvent> =>
  valueOf(events({ env: query('upcase'), stdin: '', stdout }).pipe(ofQuery()))

/** A query, and what was written as its answer. */
async function asked() {
  const stdout = new PassThrough()
  return { query: await queryOf(stdout), written: () => String(stdout.read() ?? '') }
}

it.each<[string, Uint8Array | string]>([
  ['text', 'FOO'],
  ['bytes', Uint8Array.of(0, 255, 10)],
  ['observable', 'FOO'],
  ['largest', 'x'.repeat(8192)],
  ['nothing', ''],
  ['instead-of-too-large', 'ANSWER_TOO_LARGE'],
  ['a query for nobody', ''],
])('a script prints its answer and nothing else: %s', async (name, answer) => {
  const result = await runScript(script('answers.mjs'), { env: query(name), input: 'foo\n' })
  expect(shown(result)).toEqual(printed(answer))
})

// An agent sends nothing of a script that ends with another status than 0.
it.each([
  ['its function rejects', 'answers.mjs', query('reject'), ['Error: broken on purpose']],
  ['its answer is too large', 'answers.mjs', query('too-large'), ["code: 'ANSWER_TOO_LARGE'"]],
  ['it was started by hand', 'upcase.mjs', {}, ["'query:NAME=/path/to/script'", "code: 'NO_EVENT'"]],
  ['it was started by hand, in CommonJS', 'upcase.cjs', {}, ["code: 'NO_EVENT'"]],
])('a script ends with status 1, and says why, if %s', async (_why, file, env, words) => {
  const { status, stdout, stderr } = await runScript(script(file), { env })
  expect([status, stdout.length]).toEqual([1, 0])
  for (const word of words) expect(stderr).toContain(word)
})

it('a script ends with status 1 if nobody reads its answer any more', async () => {
  const { status, stderr } = await runScript(script('upcase.mjs'), {
    env: query('upcase'),
    feed: (stdin, { stdout }) => {
      stdout.once('close', () => stdin.end('foo\n')) // Only now it goes on to answer.
      stdout.destroy()
    },
  })
  expect(status).toBe(1)
  expect(stderr).toContain("code: 'ANSWER_NOT_SENT'")
})

needs('unix').it('a script that has filled its pipe answers when there is room again', async () => {
  // The reader begins when the script has made its first attempt, and has said so through the FIFO.
  const command = `mkfifo tried; ./fills-stdout.mjs 2>tried | { read -r _ <tried; tail -c 3; }`
  const { answer } = await runHandler(
    command,
    { type: 'query', name: 'load' },
    { cwd: folder, timeout: 50_000 },
  )
  expect(answer?.text).toBe('0.5')
})

it('an agent sends up to 8192 bytes of a script, if its limit allows that, and nothing if the script fails', async () => {
  const config = {
    event_handlers: [`query=${scriptCommand('answers.mjs')}`],
    query_response_size_limit: 10_000,
  }
  await using agent = await SerfAgent.start({ config, cwd: folder })
  const answers = [ask(agent, 'twice', '', 4), askUntilAnswered(agent, 'largest', '')]
  expect(await Promise.all(answers)).toEqual([undefined, 'x'.repeat(8192)])
  await until('the log tells of the failure', () => agent.log.includes('exit status 1'))
})

describe('the answer of a script', () => {
  it.each<[string | Uint8Array, string]>([
    ['grün', 'grün'],
    [Uint8Array.of(0x41, 0x0a), 'A\n'],
    ['', ''],
  ])('is written as it is when it is subscribed: %j', async (payload, text) => {
    const { query, written } = await asked()
    const answer$ = query.respond(payload)
    expect(written()).toBe('')
    expect(await valuesOf(answer$)).toEqual([undefined])
    expect(written()).toBe(text)
  })

  it('is the only one, also while it is being written, and instead of an error', async () => {
    const { query, written } = await asked()
    const first = valueOf(query.respond(''))
    const refused = { name: 'HandlerError', code: 'ALREADY_ANSWERED' }
    await expect(valueOf(query.respond('BAR'))).rejects.toMatchObject(refused)
    await first
    const onError = jest.fn(() => 'instead')
    await valueOf(of(query).pipe(respond(() => 'BAR', { onError })))
    expect(onError).toHaveBeenCalledWith(expect.objectContaining(refused), query)
    expect(written()).toBe('')
  })

  it('has at most 8192 bytes, and a shorter one can follow one that was too long', async () => {
    const { query, written } = await asked()
    await expect(valueOf(query.respond('ü'.repeat(4096) + '!'))).rejects.toMatchObject({
      code: 'ANSWER_TOO_LARGE',
      message: expect.stringContaining('8193 bytes'),
    })
    await valueOf(query.respond('x'.repeat(8192)))
    expect(written()).toBe('x'.repeat(8192))
  })

  it('is complete when the stream has passed it on', async () => {
    const written: string[] = []
    const stdout = new Writable({
      write(chunk, _encoding, done) {
        setImmediate(() => {
          written.push(String(chunk))
          done()
        })
      },
    })
    await valueOf((await queryOf(stdout)).respond('FOO'))
    expect(written).toEqual(['FOO'])
    expect(stdout.listenerCount('error')).toBe(0)
  })

  it('is an error with the cause if it cannot be written', async () => {
    const cause = Object.assign(new Error('write EPIPE'), { code: 'EPIPE' })
    const stdout = new Writable({ write: (_chunk, _encoding, done) => done(cause) })
    stdout.on('error', () => undefined)
    const message = expect.stringContaining('write EPIPE')
    const refused = { name: 'HandlerError', code: 'ANSWER_NOT_SENT', message, cause }
    await expect(valueOf((await queryOf(stdout)).respond('FOO'))).rejects.toMatchObject(refused)
  })

  it('is refused at the call if it is not a payload', async () => {
    const { query } = await asked()
    expect(() => query.respond(7 as unknown as string)).toThrow(TypeError)
  })
})
