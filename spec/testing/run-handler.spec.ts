import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Connection, QueryResponse } from 'serfx'
import { type HandlerEvent, type NoAnswerReason, runHandler } from 'serfx/testing'
import { opened } from '../support/agents/opened'
import { SerfAgent } from '../support/agents/serf-agent'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { scriptFolder } from '../support/run/packed'
import { endProcess, isAlive } from '../support/run/processes'
import { until } from '../support/time/until'

const folder = scriptFolder('handler')
const name = 'ip-10-0-12-34.eu-central-1.compute.internal'
const tags = { role: 'web', 'http-port': '80', größe: 'two\nlines', yazılım: 'api', 'ſﬁİ🦀': 'odd' }
const settings = { name, tags, timeout: 50_000 }
const query = { type: 'query', name: 'load' } as const

const print = (bytes: number) => `head -c ${bytes} /dev/zero | tr '\\0' x`

describe('runHandler, like a real agent,', () => {
  /** The name of a query, the command that handles it, its payload, and the answer or the reason for none. */
  const QUERIES: [string, string, string | Uint8Array, string | { reason: NoAnswerReason }][] = [
    ['upcase', join(folder, 'upcase.mjs'), 'foo', 'FOO'],
    ['newline-added', 'cat', 'foo', 'foo\n'],
    ['newline-kept', 'cat', 'foo\n', 'foo\n'],
    ['no-payload', 'wc -c | tr -d " "', '', '0\n'],
    ['bytes', 'od -An -tx1 | tr -d " \\n"', Uint8Array.of(0, 255), '00ff0a'],
    ['both-outputs', 'echo 1; echo 2 >&2; echo 3', '', '1\n2\n3\n'],
    ['devices', 'cat /dev/stdin >/dev/stderr', 'foo', 'foo\n'],
    ['background', '(sleep 0.2; echo late) & echo early', '', 'early\nlate\n'],
    ['largest', print(938), '', 'x'.repeat(938)],
    ['too-large', print(939), '', { reason: 'TOO_LARGE' }],
    ['silent', 'true', 'foo', { reason: 'NO_OUTPUT' }],
    ['fails', 'echo sorry; exit 3', '', { reason: 'FAILED' }],
    ['killed', 'echo sorry; kill -9 $$', '', { reason: 'FAILED' }],
    ['missing', './missing.sh', '', { reason: 'FAILED' }],
  ]
  const RECORD = `{ env | grep -a -e ^SERF_ -e ^lines | grep -av ^SERF_BIN | sort; cat; }`
  const recordOf = (type: string) => join(folder, `${type}.txt`)

  let agent: SerfAgent
  let connection: Connection

  beforeAll(async () => {
    const handlers = QUERIES.map(([query, command]) => `query:${query}=${command}`)
    const file = `${folder}/$SERF_EVENT`
    const record = `user,query:record,member-update=${RECORD} >${file}; mv ${file} ${file}.txt`
    agent = await SerfAgent.start({
      name,
      tags,
      config: { event_handlers: [...handlers, record, 'query:last=echo'] },
    })
    connection = await opened(agent)
  })
  afterAll(async () => {
    connection.close()
    await agent.stop()
  })

  async function realAnswer(
    query: string,
    payload: string | Uint8Array,
    isExpected: boolean,
  ): Promise<QueryResponse | undefined> {
    const options = { timeout: 50_000 }
    using answers = observe(connection.query(query, payload, options))
    if (isExpected) return await answers.find('the answer')
    // The agent runs its scripts in order. So when it has answered a later query, it has sent any answer to this one.
    await valueOf(connection.query('last', '', { ...options, until: 'everyone' }), 50_000)
    await valueOf(connection.stats())
    return answers.values[0]
  }

  it.each(QUERIES)('answers the query %s', async (query, command, payload, expected) => {
    const { answer, reason } = await runHandler(command, { type: 'query', name: query, payload }, settings)
    expect(answer?.text ?? { reason }).toEqual(expected)
    expect((await realAnswer(query, payload, answer !== undefined))?.payload).toEqual(answer?.payload)
  })

  async function recorded(type: string): Promise<string> {
    await until(`the script for ${type} has run`, () => existsSync(recordOf(type)))
    return readFileSync(recordOf(type), 'utf8')
  }

  it.each(['user', 'query'] as const)('passes the same variables and stdin for the type %s', async (type) => {
    using sent = observe<unknown>(
      type === 'user' ? connection.event('record', 'v1') : connection.query('record', 'v1'),
    )
    const real = await recorded(type)
    const ltime = Number(/_LTIME=(\d+)/.exec(real)?.[1])
    const { output } = await runHandler(RECORD, { type, name: 'record', payload: 'v1', ltime }, settings)
    expect([output, sent.error]).toEqual([real, undefined])
    for (const variable of ['GR__E=two', 'YAZILIM=api', 'S___=odd'])
      expect(output).toContain(`SERF_TAG_${variable}\n`)
  })

  it('passes the same variables and lines for a member event', async () => {
    const changed = { role: 'a\tb\nc' } // An agent writes several tags in random order.
    await valueOf(connection.tags(changed, ['http-port', 'größe', 'yazılım', 'ſﬁİ🦀']))
    const members = [{ name, addr: '127.0.0.1', tags: changed }]
    const result = await runHandler(RECORD, { type: 'member-update', members }, { name, tags: changed })
    expect(result).toMatchObject({
      output: await recorded('member-update'),
      exitStatus: 0,
      reason: 'NOT_A_QUERY',
    })
  })
})

describe('runHandler', () => {
  afterEach(() => jest.restoreAllMocks())

  it('resolves with the output and the exit status of a script that fails', async () => {
    expect(await runHandler('echo sorry >&2; exit 3', query)).toEqual({
      answer: undefined,
      reason: 'FAILED',
      explanation: 'the script has ended with exit status 3. The output ends with:\nsorry',
      output: 'sorry\n',
      exitStatus: 3,
    })
    expect(await runHandler('kill -9 $$', query)).toMatchObject({ output: '', exitStatus: 137 })
  })

  it.each([
    ['a script that is not executable', './plain.sh', /status 126\. [^]*Permission denied$/],
    ['an error with a cause', `${process.execPath} throws.cjs`, /status 1\. [^]*\nError: no database\n/],
    ['an answer that is too large', 'seq 1000', /1024\. The output ends with:\n961\n[\d\n]+\n1000$/],
    ['one endless line', `${print(100_000)}; exit 1`, /status 1\. The output ends with:\nx{8192}$/],
    ['a failure without output', 'echo; exit 1', /^the script has ended with exit status 1$/],
  ])('explains %s', async (_what, command, expected) => {
    writeFileSync(join(folder, 'plain.sh'), 'echo hello')
    writeFileSync(join(folder, 'throws.cjs'), `throw new Error('no data' + 'base', { cause: new Error() })`)
    expect((await runHandler(command, query, { cwd: folder })).explanation).toMatch(expected)
  })

  it('has no explanation if there is an answer', async () => {
    expect(await runHandler('echo fine', query)).toMatchObject({ reason: undefined, explanation: undefined })
  })

  it('answers with the last 8192 bytes, and keeps the last MiB as the output', async () => {
    const { answer, output } = await runHandler(`${print(3_000_000)}; printf end`, query, {
      queryResponseSizeLimit: 10_000,
    })
    expect(answer?.text).toBe(`${'x'.repeat(8189)}end`)
    expect(output).toHaveLength(1024 * 1024)
  })

  it('gives members default names and addresses, also if the script does not read them', async () => {
    const event: HandlerEvent = { type: 'member-join', members: Array.from({ length: 20_000 }, () => ({})) }
    expect((await runHandler('head -n 2', event)).output).toBe('node-1\t10.0.0.1\t\t\nnode-2\t10.0.0.2\t\t\n')
  })

  it('passes variables and a working directory, but not the colours of the test runner', async () => {
    writeFileSync(join(folder, 'here.txt'), 'here')
    jest.replaceProperty(process, 'env', { ...process.env, FORCE_COLOR: '1' })
    const command = 'printf "%s %s %s " "$STAGE" "${FORCE_COLOR-plain}" "$SERF_SELF_NAME"; cat here.txt'
    const { output } = await runHandler(command, query, { cwd: folder, env: { STAGE: 'test' } })
    expect(output).toBe('test plain test-agent here')
  })

  it.concurrent.each([
    ['sleep 600 & echo $!; wait', undefined, 'the script has not ended within 3000 ms'],
    [`timeout 600 sh -c 'echo $$; exec sleep 600'`, undefined, 'the script has not ended within 3000 ms'],
    [
      'sleep 600 & echo $!',
      0,
      'a process that the script has started still has its output open after 3000 ms',
    ],
  ])('kills the processes of `%s` at the timeout', async (command, exitStatus, sentence) => {
    const result = await runHandler(command, query, { timeout: 3_000 })
    const explanation = `${sentence}. The output ends with:\n${Number(result.output)}`
    expect(result).toMatchObject({ answer: undefined, reason: 'TIMEOUT', explanation, exitStatus })
    await until('the child has ended', () => !isAlive(Number(result.output)))
  })

  it('neither waits for nor kills a background process that has closed its output', async () => {
    const { answer } = await runHandler('sleep 600 >/dev/null 2>&1 & echo $!', query)
    const pid = Number(answer?.text)
    expect(isAlive(pid)).toBe(true)
    endProcess(pid)
  })

  it.each<[string, unknown, unknown, unknown?]>([
    ['must not begin with a filter: write "./load.sh a=b"', 'query:load=./load.sh a=b', query],
    ['the command of a handler must be a string', ['./load.sh'], query],
    ['the event must be an object, not "load"', 'true', 'load'],
    ['the type of the event must be one of query, user, member-join', 'true', { name: 'load' }],
    ['the name of the event must be a string', 'true', { type: 'user' }],
    ['there is no "text"', 'true', { ...query, text: 'foo' }],
    ['the type user: there is no "members"', 'true', { type: 'user', name: 'a', members: [] }],
    ['the type member-join: there is no "name"', 'true', { type: 'member-join', name: 'db-1' }],
    ['must be an array such as', 'true', { type: 'member-join', members: { name: 'db-1' } }],
    ['there is no "payload"; valid: name, tags', 'true', query, { payload: 'foo' }],
    ['cwd must be a folder that exists', 'true', query, { cwd: join(folder, 'missing') }],
    ['env must be an object', 'true', query, { env: 'A=1' }],
  ])('rejects with "%s"', async (...[message, command, event, options]) => {
    await expect(runHandler(command as never, event as never, options as never)).rejects.toThrow(message)
  })
})
