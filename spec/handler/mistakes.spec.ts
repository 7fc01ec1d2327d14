import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runHandler } from 'serfx/testing'
import { packedFolder } from '../support/run/packed'

/** Runs a script for the query or user event `deploy`, as an agent would. */
async function run(body: string, payload = '', redirect = '', type: 'query' | 'user' = 'query') {
  const cwd = mkdtempSync(join(packedFolder(), 'script-'))
  writeFileSync(
    join(cwd, 'script.mjs'),
    `import { events$, ofQuery, parse, respond } from 'serfx/handler'\n${body}`,
  )
  const event = { type, name: 'deploy', payload }
  return { cwd, ...(await runHandler(`node script.mjs ${redirect}`, event, { cwd, timeout: 50_000 })) }
}

it.concurrent.each([
  ["events$.pipe(ofQuery('deploy'), respond(() => 'ok'))", 'events$ has done nothing'],
  ["events$.subscribe((query) => query.respond('ok'))", 'respond() has done nothing'],
  ["events$.subscribe(async (query) => await query.respond('ok'))", 'respond() has done nothing'],
])(
  'a script that forgets to subscribe says so in its log, and not in its answer: %s',
  async (body, warning) => {
    const [plain, logged] = await Promise.all([run(body), run(body, '', '2>>log')])
    expect([plain.reason, plain.output]).toEqual(['NO_OUTPUT', ''])
    expect(readFileSync(join(logged.cwd, 'log'), 'utf8')).toContain(warning)
  },
)

it.concurrent.each([
  ["console.log('ok')", 'ok\n'],
  ["events$.subscribe((query) => query.respond('ok').subscribe())", 'ok'],
  ["events$.subscribe((query) => [query.respond('no'), query.respond('yes')][1].subscribe())", 'yes'],
  ["events$.pipe(ofQuery('deploy', 'a*'), respond(() => 'ok')).subscribe()", 'ok'],
  ["const unused$ = events$.pipe(ofQuery()); console.log('disabled')", 'disabled\n'],
])('no warning gets into the answer of: %s', async (body, answer) => {
  expect((await run(body)).answer?.text).toBe(answer)
})

describe('a script with parse', () => {
  const script = (options = '') =>
    `events$.pipe(parse(({ text }) => JSON.parse(text), ${options}), respond(({ data }) => data.version)).subscribe()`

  it('answers a good query', async () => {
    expect((await run(script(), '{"version":"v2"}')).answer?.text).toBe('v2')
  })

  it('fails for a bad query, so that its warning does not become the answer', async () => {
    const { answer, exitStatus, output } = await run(script(), '{')
    expect([answer, exitStatus]).toEqual([undefined, 1])
    expect(output).toContain('the query "deploy" has an invalid payload')
  })

  it.each(['query.respond(error.code)', 'error.code'])(
    'can tell the sender what is wrong: %s',
    async (result) => {
      const { answer } = await run(script(`{ onError: (error, query) => ${result} }`), '{')
      expect(answer?.text).toBe('INVALID_PAYLOAD')
    },
  )

  it.each([
    ['', 1, 'the event "deploy" has an invalid payload'],
    ['{ onError: (error) => { throw error } }', 1, 'the event "deploy" has an invalid payload'],
    ['{ onError: (error) => console.log(error.code) }', 0, 'INVALID_PAYLOAD'],
  ])('for a bad user event with the options %j exits with %d', async (options, status, text) => {
    const { exitStatus, output } = await run(script(options), '{', '', 'user')
    expect([exitStatus, output]).toEqual([status, expect.stringContaining(text)])
  })
})

describe.each([
  ['respond', (onError: string) => `respond(() => { throw new Error('s3cret') }, { onError: ${onError} })`],
  [
    'parse',
    (onError: string) =>
      `parse(() => { throw new Error('s3cret') }, { onError: ${onError} }), respond(() => 'ok')`,
  ],
])('a script whose onError of %s', (_, stepsWith) => {
  const runWith = (onError: string) => run(`events$.pipe(${stepsWith(onError)}).subscribe()`)

  it.concurrent.each([
    'console.error',
    'async (error) => console.log(String(error))',
    "(error) => (console.error(error), '')",
    '(error) => (console.error(error), process.exit(0))',
  ])('only logs, as %s does, fails and sends no answer', async (onError) => {
    expect(await runWith(onError)).toMatchObject({
      answer: undefined,
      exitStatus: 1,
      output: expect.stringContaining('s3cret'),
    })
  })

  it.concurrent('returns an answer sends it', async () => {
    expect(await runWith("async () => 'failed'")).toMatchObject({ answer: { text: 'failed' }, exitStatus: 0 })
  })

  it.concurrent('sets an exit status keeps it', async () => {
    expect(await runWith('() => void (process.exitCode = 7)')).toMatchObject({ exitStatus: 7 })
  })
})

describe('a script whose respond has failed', () => {
  const runWith = (code: string) =>
    run(`import { catchError, EMPTY, mergeMap, retry } from 'rxjs'
      const fail = () => { throw new Error('s3cret') }
      let tries = 0
      ${code}`)

  it.concurrent.each([
    'events$.pipe(respond(fail)).subscribe({ error: console.error })',
    'events$.pipe(respond(fail), catchError((error) => (console.log(error), EMPTY))).subscribe()',
    "events$.pipe(respond(() => 'x'.repeat(9_000))).subscribe({ error: ({ code }) => console.error(code) })",
    "events$.subscribe((query) => query.respond('x'.repeat(9_000)).subscribe({ error: console.error }))",
    'events$.pipe(mergeMap((query) => query.respond({}))).subscribe({ error: console.error })',
  ])('sends no answer, although it handles the error: %s', async (code) => {
    expect(await runWith(code)).toMatchObject({
      answer: undefined,
      exitStatus: 1,
      output: expect.stringMatching(/s3cret|ANSWER_TOO_LARGE|must be a string/),
    })
  })

  it.concurrent.each([
    "events$.pipe(respond(fail), catchError(() => events$.pipe(respond(() => 'ok')))).subscribe()",
    "events$.pipe(respond(() => (++tries < 20 ? fail() : 'ok')), retry(20)).subscribe()",
  ])('can still answer, and prints nothing else: %s', async (code) => {
    expect(await runWith(code)).toMatchObject({ answer: { text: 'ok' }, exitStatus: 0 })
  })
})

it('a later step can answer a copy of the query after onError', async () => {
  const steps = `respond(() => { throw new Error() }, { onError() {} }), respond(() => 'later')`
  const body = `import { map } from 'rxjs'\nevents$.pipe(map((query) => ({ ...query })), ${steps}).subscribe()`
  expect(await run(body)).toMatchObject({ answer: { text: 'later' }, exitStatus: 0 })
})

it("onError for the event of a test does not fail the test's process", async () => {
  const body = `
    import { PassThrough } from 'node:stream'
    import { events } from 'serfx/handler'
    const env = { SERF_EVENT: 'query', SERF_QUERY_NAME: 'test' }
    for (const sources of [{ env, stdin: '' }, { stdin: '', stdout: new PassThrough() }])
      events(sources).pipe(respond(() => { throw new Error() }, { onError() {} })).subscribe()`
  expect(await run(body)).toMatchObject({ exitStatus: 0 })
})
