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
