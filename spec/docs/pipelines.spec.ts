import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Client, createClient, respond } from 'serfx'
import { opened } from '../support/agents/opened'
import { SerfAgent } from '../support/agents/serf-agent'
import { serf } from '../support/agents/serf-command'
import { fromManual, pastedTogether, replaced } from '../support/hosts/manual'
import { listening, observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { folder, save, start } from '../support/run/manual-program'
import { needs } from '../support/run/needs'
import { until } from '../support/time/until'

const page = readFileSync(join(__dirname, '../../docs/pipelines.md'), 'utf8')

const deployed = (agent: SerfAgent, version: string) =>
  serf(agent, 'event', '-coalesce=false', 'deployed', version)

/** On a busy machine, an answer can miss the agent's default deadline of 1.6 s. */
const withLateDeadline = (code: string) =>
  replaced(code, "gather('load')", "gather('load', '', { timeout: 50_000 })")

const clients: Client[] = []
afterEach(() => clients.splice(0).forEach((client) => client.close()))

/** Answers `load` on this agent until the spec ends, also after a restart. */
async function answerLoad(agent: SerfAgent, answer: () => string | undefined): Promise<void> {
  const client = createClient({ port: agent.port })
  clients.push(client)
  observe(client.stream('query:load').pipe(respond(answer, { onError: () => undefined })))
  await valueOf(client.stats())
}

/** Starts a program, and waits until the agent has accepted its stream. It prints `got` and each event on stderr. */
async function streaming(agent: SerfAgent, name: string, edit = (code: string) => code) {
  const spy = (code: string) => `import { createClient as create } from 'serfx'
    import { tap } from 'rxjs'
    function createClient() {
      const client = create()
      setImmediate(() => client.stats().subscribe(() => console.error('ready')))
      const stream = (filter) => client.stream(filter).pipe(tap(({ text }) => console.error('got', text)))
      return { ...client, stream }
    }
    ${replaced(edit(code), "import { createClient } from 'serfx'", '')}`
  const program = start(agent, save(name, spy))
  const logged = (text: string) => until(`it logs ${text}`, () => program.output.stderr.includes(text))
  await logged('ready')
  return { ...program, logged }
}

it('first-answers.mjs prints an answer, and ends long before the deadline', async () => {
  await using agent = await SerfAgent.start({ name: 'web-1' })
  await answerLoad(agent, () => '0.7\n')
  save('first-answers.mjs', (code) => replaced(code, "('load')", "('load', '', { timeout: 3_600_000 })"))
  // On a busy machine, the answer can take more than two seconds.
  const result = await until('an answer in time', async () => {
    const ended = await start(agent, 'first-answers.mjs').ended
    return ended.stdout === '' ? undefined : ended
  })
  expect(result).toEqual({ status: 0, stdout: 'web-1 0.7\n', stderr: '' })
})

it("first-answers.mjs gets an answer after the default deadline with its page's timeout", async () => {
  await using agent = await SerfAgent.start({ name: 'web-1' })
  using connection = await opened(agent)
  using queries = await listening(connection, connection.stream('query:load'))
  const call = page.split('`').find((code) => code.startsWith("query('load'")) ?? ''
  // Only the query's own deadline may end the program.
  const patient = (code: string) => replaced(code, '2_000', '3_600_000')
  const withTimeout = (code: string) =>
    replaced(patient(code), "query('load')", replaced(call, '10_000', '3_600_000'))
  await using waiting = start(agent, save('first-answers.mjs', withTimeout))
  await queries.reaches(1)
  await using withoutTimeout = start(agent, save('first-answers.mjs', patient))
  expect(await withoutTimeout.ended).toEqual({ status: 0, stdout: '', stderr: '' })
  const [first] = queries.values
  if (first) await valueOf(first.respond('0.7'))
  await expect(waiting.printed('web-1 0.7\n')).resolves.toBe(true)
})

it.each(["stream('user:deployed')", "monitor('err')"])('first-answers.mjs also ends a %s', async (call) => {
  await using agent = await SerfAgent.start()
  const other = (code: string) => replaced(code, "query('load')", call)
  await using program = start(agent, save('first-answers.mjs', other))
  expect(await program.ended).toEqual({ status: 0, stdout: '', stderr: '' })
})

it('wait-for-event.mjs prints the event and ends', async () => {
  await using agent = await SerfAgent.start()
  await using program = await streaming(agent, 'wait-for-event.mjs')
  await deployed(agent, 'v1')
  expect(await program.ended).toMatchObject({ status: 0, stdout: 'deployed v1\n' })
})

it('wait-for-event.mjs ends with status 1 at its deadline', async () => {
  await using agent = await SerfAgent.start()
  const impatient = save('wait-for-event.mjs', (code) => replaced(code, '60_000', '300'))
  await using program = start(agent, impatient)
  expect(await program.ended).toEqual({ status: 1, stdout: '', stderr: expect.stringContaining('Timeout') })
})

describe('batches.mjs', () => {
  const linesOf = (file: string) =>
    existsSync(join(folder, file)) ? readFileSync(join(folder, file), 'utf8') : ''
  const writing = (file: string, milliseconds: string) => (code: string) =>
    replaced(replaced(code, 'deployed.log', file), '5_000', milliseconds)

  it('writes each event once and in order while it runs', async () => {
    await using agent = await SerfAgent.start()
    await using program = await streaming(agent, 'batches.mjs', writing('running.log', '200'))
    for (const version of ['v1', 'v2']) await deployed(agent, version)
    await until('the first batch', () => linesOf('running.log').includes('v2'))
    await deployed(agent, 'v3')
    await until('the second batch', () => linesOf('running.log').includes('v3'))
    expect([linesOf('running.log'), program.child.exitCode]).toEqual(['v1\nv2\nv3\n', null])
  })

  const asPasted = (code: string) => code
  const besideStream = (code: string) => `${code}client.stream('query:load').subscribe()`
  const besidePoll = (code: string) => pastedTogether(code, fromManual('poll.mjs'))
  const withoutLastLine = (code: string) => code.replace(/.*\n$/, '')
  /** Ends the stream with `takeUntil`, in front of this operator, instead of `drain`. */
  const takeUntilBefore = (operator: string) => (code: string) =>
    `import { fromEvent, takeUntil } from 'rxjs'\n` +
    replaced(withoutLastLine(code), `${operator}(`, `takeUntil(fromEvent(process, 'SIGTERM')), ${operator}(`)

  needs('unix').it.each([
    ['writes the last batch at SIGTERM', 'SIGTERM', asPasted, 'v1\nv2\n'],
    ['writes the last batch at SIGINT', 'SIGINT', asPasted, 'v1\nv2\n'],
    ['writes it and ends beside another stream', 'SIGTERM', besideStream, 'v1\nv2\n'],
    ['writes it and ends beside a poll at SIGTERM', 'SIGTERM', besidePoll, 'v1\nv2\n'],
    ['writes it and ends beside a poll at SIGINT', 'SIGINT', besidePoll, 'v1\nv2\n'],
    ['writes it with takeUntil before bufferTime', 'SIGTERM', takeUntilBefore('bufferTime'), 'v1\nv2\n'],
    ['loses it with takeUntil after bufferTime', 'SIGTERM', takeUntilBefore('filter'), ''],
  ] as const)('%s', async (title, signal, edit, expected) => {
    await using agent = await SerfAgent.start()
    const slow = (code: string) => edit(writing(title, '3_600_000')(code))
    await using program = await streaming(agent, 'batches.mjs', slow)
    for (const version of ['v1', 'v2']) await deployed(agent, version)
    await program.logged('got v2')
    program.child.kill(signal)
    expect([(await program.ended).status, linesOf(title)]).toEqual([0, expected])
  })

  needs('unix').it('writes the last batch if SIGINT comes twice, as under npm', async () => {
    await using agent = await SerfAgent.start()
    // The second signal arrives just before the write.
    const twice = (code: string) =>
      replaced(
        writing('twice.log', '3_600_000')(code),
        '=> appendFile(',
        "=> process.kill(process.pid, 'SIGINT') && appendFile(",
      )
    await using program = await streaming(agent, 'batches.mjs', twice)
    await deployed(agent, 'v1')
    await program.logged('got v1')
    program.child.kill('SIGINT')
    expect([(await program.ended).status, linesOf('twice.log')]).toEqual([0, 'v1\n'])
  })

  needs('unix').it('without its last line, also writes the events during a graceful shutdown', async () => {
    await using agent = await SerfAgent.start()
    const onLoopback = replaced(
      fromManual('graceful-shutdown.mjs'),
      'Number(process.env.PORT || 8080)',
      "0, '127.0.0.1'",
    )
    // The pause lasts until the spec closes stdin.
    const pause = "defer(() => (console.error('pausing'), once(process.stdin.resume(), 'end')))"
    const service = (code: string) =>
      pastedTogether(
        replaced(onLoopback, 'timer(10_000)', pause),
        withoutLastLine(writing('graceful.log', '3_600_000')(code)),
      )
    await using program = await streaming(agent, 'batches.mjs', service)
    program.child.kill('SIGTERM')
    await program.logged('pausing')
    await deployed(agent, 'v1')
    await program.logged('got v1')
    program.child.stdin.end()
    expect([(await program.ended).status, linesOf('graceful.log')]).toEqual([0, 'v1\n'])
  })
})

describe('after-each-event.mjs', () => {
  it('prints only the answers that follow the newest event', async () => {
    await using agent = await SerfAgent.start({ name: 'web-1' })
    using connection = await opened(agent)
    using queries = await listening(connection, connection.stream('query:load'))
    await using program = await streaming(agent, 'after-each-event.mjs', withLateDeadline)
    for (const count of [1, 2]) {
      await deployed(agent, `v${count}`)
      await queries.reaches(count)
    }
    for (const [index, query] of queries.values.entries()) await valueOf(query.respond(`answer ${index + 1}`))
    await program.printed('answer 2\n')
    expect(program.output.stdout).toBe('web-1 answer 2\n')
  })

  it('goes on after a gather has failed', async () => {
    await using agent = await SerfAgent.start({ name: 'web-1' })
    let asked = 0
    await answerLoad(agent, () => (++asked > 1 ? '0.7' : undefined))
    await using program = await streaming(agent, 'after-each-event.mjs', withLateDeadline)
    await deployed(agent, 'v1')
    await until('the first query', () => asked)
    await using restarted = await agent.restarted()
    await program.logged('was lost')
    // Neither program says when it has reconnected.
    await until('an answer', async () => (await deployed(restarted, 'v2'), program.output.stdout))
    expect(program.output.stdout).toMatch(/^web-1 0\.7\n/)
  })
})

describe('poll.mjs', () => {
  const quick = (code: string) => replaced(code, '10_000', '100')

  it('goes on after a restart of the agent has failed its query', async () => {
    await using agent = await SerfAgent.start({ name: 'web-1' })
    let asked = 0
    await answerLoad(agent, () => (++asked === 3 ? undefined : `round ${asked}`))
    const patient = (code: string) => replaced(quick(code), "('load')", "('load', '', { timeout: 10_000 })")
    await using program = start(agent, save('poll.mjs', patient))
    await until('the query that gets no answer', () => asked === 3)
    await using restarted = await agent.restarted()
    // If the poll reconnects before the answering client, it first waits for the deadline of a query.
    await until('the next round', () => program.output.stdout.includes('round 4\n'), 60_000)
    restarted.expectAlive()
    expect(program.output.stdout).toMatch(/^web-1 round 1\nweb-1 round 2\nweb-1 round 4\n/)
    expect(program.output.stderr).toMatch(/^gather: .* was lost/)
  })

  it('goes on if it starts before its agent', async () => {
    const stopped = await SerfAgent.start({ name: 'web-1' })
    await stopped.stop()
    await using program = start(stopped, save('poll.mjs', quick))
    await until('it fails', () => program.output.stderr.includes('ECONNREFUSED'))
    await using agent = await stopped.restarted()
    await answerLoad(agent, () => '0.7')
    await expect(program.printed('web-1 0.7\n')).resolves.toBe(true)
  })

  needs('unix').it('ends with status 0 at SIGTERM, without waiting for the next round', async () => {
    await using agent = await SerfAgent.start({ name: 'web-1' })
    await answerLoad(agent, () => '0.7')
    const slow = (code: string) => withLateDeadline(replaced(code, '10_000', '3_600_000'))
    await using program = start(agent, save('poll.mjs', slow))
    await program.printed('web-1 0.7\n')
    program.child.kill('SIGTERM')
    expect(await program.ended).toEqual({ status: 0, stdout: 'web-1 0.7\n', stderr: '' })
  })
})

it("the page's shared result asks once, for early and late subscribers", async () => {
  await using agent = await SerfAgent.start({ name: 'web-1' })
  let asked = 0
  await answerLoad(agent, () => String(++asked))
  const code = `import { firstValueFrom, shareReplay } from 'rxjs'
    import { createClient } from 'serfx'
    const client = createClient()
    ${withLateDeadline(page.split('`').find((code) => code.startsWith('const load$')) ?? '')}
    const load = async () => (await firstValueFrom(load$)).values.get('web-1').text
    console.log(...(await Promise.all([load(), load()])), await load())`
  await using program = start(agent, '--input-type=module', '--eval', code)
  expect(await program.ended).toEqual({ status: 0, stdout: '1 1 1\n', stderr: '' })
})

it('poll.mjs with share() gives each round to all its subscribers', async () => {
  await using agent = await SerfAgent.start({ name: 'web-1' })
  let asked = 0
  await answerLoad(agent, () => String(++asked))
  const shared = (code: string) =>
    `import { share } from 'rxjs'\n` +
    replaced(
      withLateDeadline(replaced(code, '10_000', '100')),
      'takeUntil(client.draining$)',
      `takeUntil(client.draining$), share(),
       (poll$) => (poll$.subscribe(({ values }) => console.log('also', values.get('web-1').text)), poll$)`,
    )
  await using program = start(agent, save('poll.mjs', shared))
  await program.printed('web-1 2\n')
  expect(program.output.stdout).toMatch(/^also 1\nweb-1 1\nalso 2\nweb-1 2\n/)
})
