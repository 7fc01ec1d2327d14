import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough, Readable } from 'node:stream'
import { firstValueFrom, mergeMap, NEVER, of } from 'rxjs'
import { connect, type Connection, ConnectionError, createClient, respond } from 'serfx'
import { events } from 'serfx/handler'
import { SerfAgent } from '../support/agents/serf-agent'
import { observe, type Recording } from '../support/observe/recording'
import { valueOf, valuesOf } from '../support/observe/values'
import { packedFolder } from '../support/run/packed'
import { runScript } from '../support/run/run-script'
import { until } from '../support/time/until'

const ADVICE = 'If it subscribes to a command, return that command instead'

/** Only has the key by which RxJS finds the Observables of other libraries. */
const interop = (source$: unknown) => ({ '@@observable': () => source$ })
/** Fails with RxJS's refusal, because of a mistake in another function. */
const otherMistake$ = of(1).pipe(mergeMap(() => 7 as never))

const ACCEPTED: [string, () => unknown][] = [
  ["a stream of Node's", () => Readable.from(['foo'])],
  ['a ReadableStream', () => Readable.toWeb(Readable.from(['foo']))],
  ["an object with '@@observable'", () => Object.create(interop(of('foo'))) as unknown],
]
/** `respond` refuses these, because it would send only their first value. */
const ITERABLES: [string, () => unknown][] = [
  ['a Set', () => new Set(['foo'])],
  ['an iterator', () => ['foo'].values()],
  ['an object like an array', () => Object.create({ length: 1, 0: 'foo' }) as unknown],
]
const FAILING: [string, () => unknown][] = [
  ['an Observable', () => otherMistake$],
  ["an object with '@@observable'", () => Object.create(interop(otherMistake$)) as unknown],
]

describe('the function of connect', () => {
  let agent: SerfAgent
  beforeAll(async () => void (agent = await SerfAgent.start({ name: 'web-1' })))
  afterAll(() => agent.stop())

  const connectWith = (use: (connection: Connection) => unknown) =>
    connect({ port: agent.port }, use as (connection: Connection) => unknown[])

  it.each<[string, () => unknown]>([
    ['a Subscription', () => NEVER.subscribe()],
    ['undefined', () => undefined],
    ['null', () => null],
    ['7', () => 7],
    ['an object', () => ({ secret: 'key' })],
  ])('fails with what to return if it returns %s, and the connection closes', async (named, result) => {
    let given: Connection | undefined
    const failed = valuesOf(connectWith((connection) => ((given = connection), result())))
    await expect(failed).rejects.toStrictEqual(
      new TypeError(
        `the function of connect must return an Observable or a promise, not ${named}. ${ADVICE}`,
      ),
    )
    expect(given?.closed).toBe(true)
  })

  it.each([...ACCEPTED, ...ITERABLES])('may return %s', async (_, result) => {
    expect(await valuesOf(connectWith(result))).toEqual(['foo'])
  })

  it.each(FAILING)('keeps the error of %s that it returns', async (_, result) => {
    await expect(valuesOf(connectWith(result))).rejects.toThrow("You provided '7'")
  })

  it('is not the only cause in the error of a command that is unsubscribed', async () => {
    let query: Recording<unknown> | undefined
    const running = observe(connectWith((connection) => ((query = observe(connection.query('foo'))), NEVER)))
    await until('the function has run', () => query)
    running.unsubscribe()
    await until('the query fails', () => query?.error)
    expect(query?.error).toMatchObject({ code: 'CLOSED', message: expect.stringContaining('unsubscribed') })
  })

  it('is named in the error of a command that outlasts it', async () => {
    let query: Recording<unknown> | undefined
    await valuesOf(connectWith((connection) => Promise.resolve((query = observe(connection.query('foo'))))))
    await until('the query fails', () => query?.error)
    expect(query?.error).toBeInstanceOf(ConnectionError)
    expect(query?.error).toMatchObject({
      code: 'CLOSED',
      message: expect.stringMatching(
        /connect\(\) has ended.*firstValueFrom.*return it from the function of connect/,
      ),
    })
  })

  it.each<[string, (connection: Connection) => unknown]>([
    ['returns the command', ({ members }) => Promise.resolve(members())],
    ['awaits it with firstValueFrom', async ({ members }) => await firstValueFrom(members())],
  ])('works if it %s, as that error advises', async (_, use) => {
    expect(await valueOf(connectWith(use))).toMatchObject([{ name: 'web-1' }])
  })
})

describe('the function of respond', () => {
  async function answerOf(project: () => unknown): Promise<unknown> {
    const stdout = new PassThrough({ encoding: 'utf8' })
    const env = { SERF_EVENT: 'query', SERF_QUERY_NAME: 'count' }
    await valuesOf(events({ env, stdin: '', stdout }).pipe(respond(project as () => string)))
    return stdout.read()
  }

  it('fails with what to return if it returns a Subscription', async () => {
    await expect(answerOf(() => NEVER.subscribe())).rejects.toStrictEqual(
      new TypeError(
        `the function of respond must return a string, a Uint8Array, a promise or an Observable, not a Subscription. ${ADVICE}`,
      ),
    )
  })

  it('fails with what to return if it resolves with a Subscription', async () => {
    await expect(answerOf(() => Promise.resolve(NEVER.subscribe()))).rejects.toThrow(
      'must be a string or a Uint8Array, not a Subscription',
    )
  })

  it.each(ACCEPTED)('may return %s', async (_, result) => {
    expect(await answerOf(result)).toBe('foo')
  })

  it.each(FAILING)('keeps the error of %s that it returns', async (_, result) => {
    await expect(answerOf(result)).rejects.toThrow("You provided '7'")
  })

  it('may return an Observable of another library that only has Symbol.observable', async () => {
    // In a process of its own, because RxJS reads that symbol when it is loaded.
    const file = join(mkdtempSync(join(packedFolder(), 'interop-')), 'script.mjs')
    writeFileSync(
      file,
      `Symbol.observable = Symbol('observable')
      const { events$, respond } = await import('serfx/handler')
      class Foreign { [Symbol.observable]() { return { subscribe: (observer) => (observer.next('foo'), { unsubscribe() {} }) } } }
      events$.pipe(respond(() => new Foreign())).subscribe()`,
    )
    const env = { SERF_EVENT: 'query', SERF_QUERY_NAME: 'count' }
    const { status, stdout } = await runScript(file, { env })
    expect([status, String(stdout)]).toEqual([0, 'foo'])
  })

  it("may return an object with '@@observable' after Symbol.observable has been defined", async () => {
    Object.defineProperty(Symbol, 'observable', { value: Symbol('observable'), configurable: true })
    try {
      expect(await answerOf(() => Object.create(interop(of('foo'))) as unknown)).toBe('foo')
    } finally {
      Reflect.deleteProperty(Symbol, 'observable')
    }
  })
})

it('respond in a program says what to return if an async function returns a Subscription', async () => {
  await using agent = await SerfAgent.start()
  using client = createClient({ port: agent.port })
  const subscribing = () => Promise.resolve(client.members().subscribe() as never)
  using answering = observe(client.stream('query:count').pipe(respond(subscribing)))
  await valuesOf(client.query('count', '', { timeout: 100 }))
  expect((await answering.ends()).error).toStrictEqual(
    new TypeError(
      'a payload must be a string or a Uint8Array, not a Subscription: return the command instead of subscribing to it',
    ),
  )
})
