import '../support/run/built'
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createClient } from 'serfx'
import { opened } from '../support/agents/opened'
import { SerfAgent } from '../support/agents/serf-agent'
import { listening, observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { ready } from '../support/peers/ready'
import { virtualClient } from '../support/peers/virtual-client'
import { block, blocked } from '../support/time/blocked'
import { ManualClock } from '../support/time/manual-clock'
import { needs } from '../support/run/needs'
import { isAlive, processStatus, stopProcess } from '../support/run/processes'
import { until } from '../support/time/until'

/** Keeps this process from reading its sockets, once what has been subscribed is written. */
async function busy(ms: number): Promise<void> {
  await new Promise<void>((resolve) =>
    setImmediate(() => {
      block(ms)
      resolve()
    }),
  )
}

describe('a process that is too busy to read', () => {
  let agent: SerfAgent

  beforeAll(async () => {
    const config = { event_handlers: ['query:late=node tool.cjs late 200 answer'] }
    agent = await SerfAgent.start({ config, cwd: join(__dirname, '../fixtures/handler') })
  })

  afterAll(() => agent.stop())

  test('gets the replies that have arrived before their deadline takes effect', async () => {
    // On a busy machine, the handshake may miss this timeout.
    using connection = await until('a connection', () =>
      opened(agent, { timeout: 1_000 }).catch(() => undefined),
    )
    const pending = [observe<unknown>(connection.members()), observe<unknown>(connection.event('deploy'))]
    await busy(2_000)
    await until('both have ended', () => pending.every(({ ended }) => ended))
    expect(pending.map(({ error }) => error)).toEqual([undefined, undefined])
    expect(pending.map(({ values }) => values.length)).toEqual([1, 1])
  })

  test('gets the responses of a query whose end has passed', async () => {
    using connection = await opened(agent)
    let answers: string[] = []
    // A busy machine may need many seconds to start the script.
    for (const timeout of [2_000, 4_000, 8_000, 16_000]) {
      const query = observe(connection.query('late', '', { timeout }))
      const accepted = observe(connection.stats())
      await until('the agent has accepted it', () => accepted.ended)
      // The query ends 1 s after its timeout where `done` does not come.
      await busy(timeout + 1_200)
      await until('it has ended', () => query.ended)
      answers = query.values.map(({ text }) => text.trim())
      if (answers.length > 0) break
    }
    expect(answers).toEqual(['answer'])
  })

  test('sends the commands that it had subscribed before, with or without a connection', async () => {
    const options = { port: agent.port, timeout: 500 }
    using connected = createClient(options)
    using fresh = createClient(options)
    await until('a connection', () => valueOf(connected.stats()).catch(() => undefined))
    const stream = observe(fresh.stream('user'))
    const pending = [connected, fresh].flatMap((client) => [
      observe<unknown>(client.event('deploy')),
      observe<unknown>(client.self()),
    ])
    block(5_500) // This gives the agent the longest extension, 5 s.
    await until('all have ended', () => pending.every(({ ended }) => ended))
    expect(pending.map(({ error }) => error)).toEqual([undefined, undefined, undefined, undefined])
    expect(stream.error).toBeUndefined()
  })

  test('sends each of three commands that are followed by a block', async () => {
    using client = createClient({ port: agent.port, timeout: 500 })
    await until('a connection', () => valueOf(client.stats()).catch(() => undefined))
    for (const step of ['build', 'migrate', 'restart']) {
      const announced = valueOf(client.event(step))
      block(2_500)
      await expect(announced).resolves.toBeUndefined()
    }
  })

  test.each([
    [600, 100],
    [60_000, 5_000],
  ])('extends a timeout of 500 ms once: after a block of %d ms, by %d ms', async (length, extension) => {
    const clock = new ManualClock()
    const { connection } = await ready({ timeout: 500 }, clock)
    const first = observe(connection.members())
    clock.block(length)
    await clock.pass(extension - 1)
    const second = observe(connection.stats())
    expect(first.ended).toBe(false)
    clock.block(300)
    await clock.pass(0)
    expect(first.error).toMatchObject({ code: 'TIMEOUT' })
    expect(second.ended).toBe(false)
  })

  test('reads the answers that have arrived before until.quiet ends a query', async () => {
    const { agent: fake, client, clock } = virtualClient()
    const query = observe(client.query('load', '', { until: { quiet: 300 } }))
    const answer = async (From: string) => {
      await clock.pass(0)
      const [request] = fake.asked('query')
      request?.connection.reply(request.seq, { Type: 'response', From, Payload: null })
      await clock.pass(0)
    }
    await answer('a')
    clock.block(400)
    await answer('b')
    await clock.pass(300)
    expect(query).toMatchObject({ values: [{ from: 'a' }, { from: 'b' }], completed: true })
  })

  test('keeps its connection, though the heartbeat had no answer in time', async () => {
    const { host, port } = agent
    using client = createClient({ host, port, authKey: '', heartbeat: 3_000 })
    const status = observe(client.status$)
    observe(client.stream('user'))
    await until('it is ready', () => status.values.at(-1) === 'ready')
    for (let round = 0; round < 2; round++) {
      await busy(6_400) // More than two intervals. The agent then has one to answer the ping.
      await valueOf(client.stats())
    }
    expect(status.values).not.toContain('reconnecting')
  })
})

needs('unix').describe('a process that is stopped', () => {
  /** Within this time, the program must get its ack and be stopped, and the spec must answer. */
  const timeout = 8_000
  /** When a query ends where `done` does not come: 1 s after its timeout. */
  const end = timeout + 1_000

  test('gets the responses that have come meanwhile, though their query is over when it goes on', async () => {
    await using agent = await SerfAgent.start()
    using connection = await opened(agent)
    using queries = await listening(connection, connection.stream('query:late'))
    const script = `
      const { createClient } = require('./dist/index.js')
      const { close, query } = createClient({ port: ${agent.port}, authKey: '' })
      query('late', '', { timeout: ${timeout}, requestAck: true }).subscribe({
        next: ({ type, text = '' }) => console.log(type, text),
        error: (error) => console.log(String(error)),
        complete: () => { console.log('done'); close() },
      })`
    const child = spawn(process.execPath, ['-e', script], { cwd: join(__dirname, '../..') })
    let output = ''
    child.stdout.on('data', (text) => (output += String(text)))
    const closed = new Promise((resolve) => child.once('close', resolve))
    try {
      await until('the program has started and asked', () => queries.values.length > 0, 60_000)
      const asked = await queries.find('the query')
      // Before its ack the agent has accepted the query, from when on its time counts.
      await until('it has its ack', () => output === 'ack \n')
      await stopProcess(child.pid ?? 0)
      await valueOf(asked.respond('answer'))
      const stoppedAt = performance.now()
      await until('its time is over', () => performance.now() - stoppedAt > end, 60_000)
      expect(output).toBe('ack \n')
      child.kill('SIGCONT')
      await closed
      expect(output).toBe('ack \nresponse answer\ndone\n')
    } finally {
      child.kill('SIGKILL')
      await closed
    }
  })
})

test('a command does not go to the connection of an agent that has ended while the process was blocked', async () => {
  await using first = await SerfAgent.start()
  await using second = await SerfAgent.start()
  using client = createClient({ addresses: [first, second].map(({ host, port }) => `${host}:${port}`) })
  await valueOf(client.members())
  void first.stop()
  // On Linux, its sockets stay open until its last thread has ended.
  const hasEnded = () => !isAlive(first.pid) && (processStatus(first.pid)?.['Threads'] ?? '1') === '1'
  blocked('the agent ends', hasEnded)
  block(500)
  await expect(valueOf(client.event('restarted'))).resolves.toBeUndefined()
})
