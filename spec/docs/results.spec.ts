import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pack } from 'msgpackr'
import { filter, firstValueFrom } from 'rxjs'
import { runHandler, TestAgent } from 'serfx/testing'
import { opened } from '../support/agents/opened'
import { SerfAgent } from '../support/agents/serf-agent'
import { serf } from '../support/agents/serf-command'
import { fromManual, fromPage, replaced } from '../support/hosts/manual'
import { listening, observe } from '../support/observe/recording'
import { folder, save, start } from '../support/run/manual-program'
import { needs } from '../support/run/needs'
import { copyPackages } from '../support/run/packed'
import { until } from '../support/time/until'

const root = join(__dirname, '../..')
copyPackages(folder, ['msgpackr', 'zod'])

async function deploy(agent: TestAgent, ...payloads: string[]): Promise<void> {
  await agent.streaming('user:deploy')
  for (const payload of payloads) agent.userEvent('deploy', payload)
}

it('ask.mjs prints the answers, and ends with status 1 if no agent runs', async () => {
  await using agent = await TestAgent.start({ name: 'web-1', members: [{ name: 'web-2' }] })
  agent.onQuery('kernel', () => 'Linux\n')
  const stdout = 'web-1 Linux\nweb-2 Linux\n'
  expect(await start(agent, save('ask.mjs')).ended).toEqual({ status: 0, stdout, stderr: '' })
  agent.faults.refuse()
  const stderr = expect.stringMatching(/^ECONNREFUSED .*\n$/) as string
  expect(await start(agent, 'ask.mjs').ended).toEqual({ status: 1, stdout: '', stderr })
})

it('ask.mjs names a node that has not answered', async () => {
  await using agent = await TestAgent.start({ name: 'web-1', members: [{ name: 'web-2' }] })
  agent.onQuery('kernel', ({ node }) => (node === 'web-1' ? 'Linux' : undefined))
  const stdout = 'web-1 Linux\nweb-2 has not answered\n'
  expect(await start(agent, save('ask.mjs')).ended).toEqual({ status: 0, stdout, stderr: '' })
})

it('new-failures.mjs leaves out a member that had failed before it started', async () => {
  const members = [{ name: 'old', status: 'failed' as const }, { name: 'new' }]
  await using agent = await TestAgent.start({ members })
  const listed = firstValueFrom(agent.requests$.pipe(filter(({ command }) => command === 'members')))
  await using program = start(agent, save('new-failures.mjs'))
  await listed
  agent.fail('new')
  await program.printed('new has failed\n')
  expect(program.output.stdout).toBe('new has failed\n')
})

it('in-order.mjs handles one event after another, also after an error', async () => {
  await using agent = await TestAgent.start()
  await using program = start(agent, save('in-order.mjs'))
  await deploy(agent, 'v1', '', 'v2')
  await program.printed('installed v2\n')
  expect(program.output.stdout).toBe(
    'installing v1\ninstalled v1\nfailed: no version\ninstalling v2\ninstalled v2\n',
  )
})

it('every-node.mjs does not take the output of another script for a success', async () => {
  await using agent = await TestAgent.start({ name: 'web-1' })
  agent.onQuery('backup', () => 'handled query\n')
  const stdout = 'web-1 handled query\n1 of 1 have answered\n'
  for (const word of ['restart', 'check'])
    expect(await start(agent, save('every-node.mjs'), word, '1', '1750000000').ended).toEqual({
      status: 1,
      stdout,
      stderr: '',
    })
})

/** Gives disk.mjs another command. Its timeout is too short for Node to start on a busy machine. */
const withCommand = (code: string, command: string) =>
  replaced(code, "'df', ['-h', '/'], { timeout: 2_000 }", `${command}, { timeout: 60_000 }`)

it.each([
  ['succeeds', `'node', ['-p', '"disk ok"']`, /^disk ok\n$/],
  ['fails', `'node', ['-p', 'process.exitCode = 2; "disk ok"']`, /^failed: /],
  ['is missing', "'./no-such-program', []", /^failed: .*ENOENT/],
])('disk.mjs answers and keeps running if its command %s', async (_, command, answer) => {
  await using agent = await TestAgent.start({ queryTimeout: 60_000 })
  await using program = start(
    agent,
    save('disk.mjs', (code) => withCommand(code, command)),
  )
  await agent.streaming('query:disk')
  for (let round = 0; round < 2; round++) expect((await agent.query('disk'))?.text).toMatch(answer)
  expect(program.output.stderr).toBe('')
})

it.each([
  ['stdout', `'node', ['-p', 'process.exitCode = 3; "inactive"']`, /^failed: inactive\n$/],
  ['error, if it prints nothing', "'./no-such-program', []", /^failed: .*ENOENT/],
])(
  "disk.mjs with the error.stdout of its page answers with a failed command's %s",
  async (_, command, answer) => {
    const page = readFileSync(join(root, 'docs/queries.md'), 'utf8')
    const advice = page.split('`').find((code) => code.startsWith('shorten(')) ?? ''
    const edit = (code: string) =>
      replaced(withCommand(code, command), 'onError: shorten', `onError: (error) => ${advice}`)
    await using agent = await TestAgent.start({ queryTimeout: 60_000 })
    await using program = start(agent, save('disk.mjs', edit))
    await agent.streaming('query:disk')
    expect((await agent.query('disk'))?.text).toMatch(answer)
    expect(program.output.stderr).toBe('')
  },
)

it('the signal ends a loop over iterate that waits for an event, and its stream', async () => {
  const abortedFromStdin = `controller.signal
    process.stdin.resume().on('end', () => controller.abort())`
  const code = `const controller = new AbortController()
    ${replaced(fromManual('iterate.mjs'), 'AbortSignal.timeout(500)', abortedFromStdin)}
    console.log('ended')`
  await using agent = await TestAgent.start()
  await using program = start(agent, '--input-type=module', '--eval', code)
  await deploy(agent, 'v1')
  await program.printed('v1\n')
  program.child.stdin.end()
  // A stream that stayed open would keep the process alive.
  expect(await program.ended).toEqual({ status: 0, stdout: 'v1\nended\n', stderr: '' })
})

it('after an abort, that loop does not handle the events that wait', async () => {
  const loop = replaced(fromManual('iterate.mjs'), 'AbortSignal.timeout(500)', 'controller.signal')
  const code = `const controller = new AbortController()
    const arrived = Promise.withResolvers()
    ${replaced(loop, 'console.log(event.text)', 'console.log(event.text); await arrived.promise; controller.abort()')}`
  const watch =
    "events$.subscribe(({ text }) => text === 'v3' && setImmediate(arrived.resolve))\nconst signal ="
  await using agent = await TestAgent.start()
  await using program = start(
    agent,
    '--input-type=module',
    '--eval',
    `${replaced(code, 'const signal =', watch)}\nprocess.exit()`,
  )
  await deploy(agent, 'v1', 'v2', 'v3')
  expect(await program.ended).toEqual({ status: 0, stdout: 'v1\n', stderr: '' })
})

it('newest-build.mjs skips old and repeated events', async () => {
  await using agent = await TestAgent.start()
  await using program = start(agent, save('newest-build.mjs'))
  await deploy(agent, ...[7, 7, 5, 8].map((build) => JSON.stringify({ build })))
  await program.printed('build 8\n')
  expect(program.output.stdout).toBe('deploying build 7\ndeploying build 8\n')
})

it('newest-build.mjs keeps the newest build if older ones come again, which coalescing does not prevent', async () => {
  await using cluster = await SerfAgent.start({ name: 'web-1', profile: 'lan' })
  await using restarted = await SerfAgent.start({ name: 'web-2', profile: 'lan' })
  for (const build of [1, 2]) await serf(cluster, 'event', 'deploy', JSON.stringify({ build }))
  using connection = await opened(restarted)
  using deploys = await listening(connection, connection.stream('user:deploy'))
  await using program = start(restarted, save('newest-build.mjs'))
  const payload = fromPage('events.md', /`node send\.mjs deploy '(.+?)'`/)
  // newest-build.mjs does not say when it has connected.
  await until('it deploys build 8', async () => {
    await start(restarted, save('send.mjs'), 'deploy', payload).ended
    return program.output.stdout !== ''
  })

  await firstValueFrom(connection.join(cluster.gossip, { replay: true }))
  await until('both old builds', () => deploys.values.filter(({ text }) => text !== payload).length === 2)
  await start(restarted, 'send.mjs', 'deploy', '{"build":9}').ended
  await program.printed('build 9\n')
  expect(program.output.stdout).toBe('deploying build 8\ndeploying build 9\n')
})

it('purge-pages.mjs sends every page, and at most 50 a second', async () => {
  await using agent = await TestAgent.start()
  const arrivals = new Map<string, number>()
  agent.onUserEvent('page-changed', ({ text }) => void arrivals.set(text, performance.now()))
  const purge = save('purge-pages.mjs', (code) => replaced(code, 'length: 1_000', 'length: 101'))
  expect(await start(agent, purge).ended).toEqual({ status: 0, stdout: 'sent\n', stderr: '' })
  await agent.drained()
  expect(arrivals.size).toBe(101)
  // A busy machine can only make this longer, because each event waits for the reply to the one before it.
  expect(Number(arrivals.get('/page/100')) - Number(arrivals.get('/page/0'))).toBeGreaterThanOrEqual(2_000)
})

it('gaps.mjs prints events, and reports a gap after a restart of the agent', async () => {
  await using agent = await TestAgent.start()
  await using program = start(agent, save('gaps.mjs'))
  await deploy(agent, 'v1')
  await program.printed('v1\n')
  await agent.restart()
  await until('it reports the gap', () => program.output.stderr.endsWith('\n'))
  expect(program.output.stderr).toMatch(/^events may be missing before .*: reconnected\n$/)
})

it('typed.mjs tells the sender of a bad query what is wrong', async () => {
  await using agent = await TestAgent.start({ queryTimeout: 30_000 })
  await using program = start(agent, save('typed.mjs'))
  await agent.streaming('query:deploy')
  expect((await agent.query('deploy', '{}'))?.text).toContain('invalid payload: version')
  expect((await agent.query('deploy', '{"version":"2"}'))?.text).toBe('installing 2')
  expect(program.output.stderr).toBe('')
})

it('a script with the function of payloads.md for base64 gets a last byte 0x0a', async () => {
  const operator = fromPage('payloads.md', /There, write `(parse\(.+?\))`/)
  const code = `import { unpack } from 'msgpackr'
    import { events$, parse, respond } from 'serfx/handler'
    events$.pipe(${operator}, respond(({ data }) => JSON.stringify(data))).subscribe()`
  writeFileSync(join(folder, 'binary.mjs'), code)
  const bytes = pack({ count: 10 })
  expect(bytes.at(-1)).toBe(0x0a)
  const query = { type: 'query', name: 'count', payload: bytes.toString('base64') } as const
  const { answer } = await runHandler('node binary.mjs', query, { cwd: folder, timeout: 50_000 })
  expect(answer?.text).toBe('{"count":10}')
})

describe.each(['refine', 'transform'])(
  'typed.mjs with the async %s of its page, twice on one field',
  (method) => {
    const page = readFileSync(join(root, 'docs/payloads.md'), 'utf8')
    const check = page.split('`').find((code) => code.startsWith(`.${method}(`)) ?? ''
    const database = `
    const load = async (version) => (version === 'down' ? Promise.reject(new Error('no database')) : version)
    const exists = (version) => load(version).then(Boolean)`

    it.each([
      ['the schema', 'Deploy'],
      ['parseAsync', '({ text }) => Deploy.parseAsync(JSON.parse(text))'],
    ])('refuses a payload and keeps running if the database is down, with %s', async (_, parser) => {
      const edit = (code: string) => {
        const checked = replaced(code, 'z.string()', `z.string()${check}${check}`)
        return replaced(checked, 'parse(Deploy,', `parse(${parser},`) + database
      }
      await using agent = await TestAgent.start({ queryTimeout: 30_000 })
      await using program = start(agent, save('typed.mjs', edit))
      await agent.streaming('query:deploy')
      expect((await agent.query('deploy', '{"version":"down"}'))?.text).toContain('invalid payload')
      expect((await agent.query('deploy', '{"version":"2"}'))?.text).toBe('installing 2')
      expect(program.output.stderr).toBe('')
    })
  },
)

it('gather.mjs asks a silent node again, and names those without an answer', async () => {
  const members = [{ name: 'lossy' }, { name: 'silent' }, { name: 'down', status: 'failed' as const }]
  await using agent = await TestAgent.start({ name: 'web-1', members })
  let lost = false
  agent.onQuery('load', ({ node }) => {
    if (node === 'web-1' || (node === 'lossy' && lost)) return '0.7'
    lost ||= node === 'lossy'
    return undefined
  })
  const { stdout } = await start(agent, save('gather.mjs')).ended
  expect(stdout).toBe('lossy 0.7\nweb-1 0.7\nsilent has not answered\ndown has not answered\n')
})

it.each(['install-key', 'list-keys', 'remove-key'] as const)(
  'rotate-key.mjs ends with status 1 if only its own agent takes part in %s, as after a restart',
  async (command) => {
    const [encryptKey = '', NEW_KEY = ''] = [1, 2].map((byte) => Buffer.alloc(32, byte).toString('base64'))
    await using agent = await TestAgent.start({ encryptKey, members: [{}, {}] })
    agent.faults.next(command).reply({ error: '', body: { NumNodes: 1, NumResp: 1, Keys: { [NEW_KEY]: 1 } } })
    const program = save('rotate-key.mjs', (code) => replaced(code, 'process.env.NEW_KEY', `'${NEW_KEY}'`))
    expect(await start(agent, program, '3').ended).toMatchObject({
      ...{ status: 1, stdout: '' },
      stderr: expect.stringContaining('only 1 have answered'),
    })
  },
)

it.each<[string, string[]]>([
  ['check', []],
  ['status', []],
  ['check', ['']],
  ['check', ['yesterday']],
])('every-node.mjs refuses %s with the time %j', async (word, since) => {
  await using agent = await TestAgent.start()
  agent.onQuery('backup', () => '{"status":"finished","exitstatus":0,"started":1}')
  expect(await start(agent, save('every-node.mjs'), word, '1', ...since).ended).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringContaining('pass the time of the start'),
  })
})

it('every-node.mjs never restarts a job twice, and ends with status 1 if an answer is missing', async () => {
  await using agent = await TestAgent.start({ name: 'web-1' })
  const words: string[] = []
  agent.onQuery('backup', ({ text }) => void words.push(text))
  const impatient = save('every-node.mjs', (code) => replaced(code, '15_000', '300'))
  expect(await start(agent, impatient, 'restart', '1').ended).toMatchObject({
    status: 1,
    stdout: 'web-1 NO ANSWER\n0 of 1 have answered\n',
  })
  await start(agent, impatient, 'check', '1', '1750000000').ended
  expect(words).toEqual(['restart', 'check', 'check', 'check'])
})

it('reload.mjs reloads only once more for all events that arrive during a reload', async () => {
  await using agent = await TestAgent.start()
  // The first reload lasts until the third event has arrived, and the others end at once.
  const slow = (code: string) =>
    replaced(code, '// fetch the configuration here', '; await third') +
    `const third = new Promise((resolve) =>
       client.stream('user:config').subscribe(({ text }) => text === '3' && resolve()))
     third.then(() => setImmediate(process.exit))`
  await using program = start(agent, save('reload.mjs', slow))
  await program.printed('reloaded\n')
  await agent.streaming('user:config')
  for (const payload of ['1', '2', '3']) agent.userEvent('config', payload)
  expect(await program.ended).toEqual({ status: 0, stdout: 'reloaded\nreloaded\n', stderr: '' })
})

it('wait-for-agent.mjs waits for a late agent, and ends with status 1 when its time is over', async () => {
  await using agent = await TestAgent.start({ name: 'web-1' })
  agent.faults.refuse()
  const impatient = save('wait-for-agent.mjs', (code) => replaced(code, '60_000', '300'))
  expect(await start(agent, impatient).ended).toMatchObject({ status: 1 })

  await using program = start(agent, save('wait-for-agent.mjs'))
  await program.printed('ECONNREFUSED')
  await agent.faults.accept()
  expect(await program.ended).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('running on web-1'),
  })
})

needs('unix').it('failed.mjs gives up on a frozen agent after 5 s, and prints CRITICAL', async () => {
  await using agent = await SerfAgent.start()
  await agent.freeze()
  await using check = start(agent, save('failed.mjs'), '1')
  const { status, stdout, stderr } = await check.ended
  expect(stdout).toMatch(/^CRITICAL: .* within 5000 ms/)
  expect([status, stderr]).toEqual([2, ''])
})

it('the programs that show events and progress only deploy if the reader types that', async () => {
  await using agent = await TestAgent.start()
  using sent = observe(agent.requests$.pipe(filter(({ command }) => ['event', 'query'].includes(command))))
  await start(agent, '--input-type=module', '--eval', fromManual('progress.mjs')).ended
  await start(agent, save('send.mjs')).ended
  await start(agent, 'send.mjs', 'page-changed', '/cart').ended
  expect(sent.values.map(({ body }) => body)).toMatchObject([
    { Name: 'load' },
    { Name: 'hello' },
    { Name: 'page-changed', Payload: Buffer.from('/cart'), Coalesce: false },
  ])
})

it('the program for progress does not count the answer of a node that was not asked', async () => {
  await using agent = await TestAgent.start({ name: 'web-1', members: [{ name: 'silent' }] })
  agent.onQuery('load', ({ node }) => (node === 'silent' ? undefined : '0.1'))
  agent.requests$.subscribe(({ command }) => command === 'query' && agent.join({ name: 'new' }))
  const { stdout } = await start(agent, '--input-type=module', '--eval', fromManual('progress.mjs')).ended
  expect(stdout).toMatch(/^0 of 2\n(1 of 2\n)+no answer from silent\n$/)
})

it('ask-load.mjs and single-query.mjs print the answer of answer-load.mjs', async () => {
  await using agent = await SerfAgent.start({ name: 'web-1' })
  await using answering = start(agent, save('answer-load.mjs'))
  for (const name of ['ask-load.mjs', 'single-query.mjs']) {
    // answer-load.mjs does not say when it has connected.
    const result = await until(`${name} gets an answer`, async () => {
      const ended = await start(agent, save(name)).ended
      return ended.stdout === '' ? undefined : ended
    })
    expect(result).toEqual({ status: 0, stdout: expect.stringMatching(/^web-1 [\d.]+\n$/), stderr: '' })
  }
  expect(answering.output.stderr).toBe('')
})

it('explicit.mjs lists the members and ends, with auth() also if the agent has a key', async () => {
  const listed = { status: 0, stdout: 'web-1 alive\n', stderr: '' }
  await using open = await SerfAgent.start({ name: 'web-1' })
  expect(await start(open, save('explicit.mjs')).ended).toEqual(listed)

  await using locked = await SerfAgent.start({ name: 'web-1', authKey: 'key' })
  const withAuth = (code: string) =>
    `process.env.SERF_RPC_AUTH = 'key'\n` +
    replaced(code, 'handshake())', 'handshake()); await firstValueFrom(connection.auth())')
  expect(await start(locked, save('explicit.mjs', withAuth)).ended).toEqual(listed)
})
