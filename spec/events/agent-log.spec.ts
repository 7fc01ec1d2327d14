import { connect as dial, type Socket } from 'node:net'
import { type Connection, createClient, type LogLevel } from 'serfx'
import { type Agent, agentKinds, serfAgent, stopAll } from '../support/agents/agents'
import { listening, observe, type Recording } from '../support/observe/recording'
import { refusalOf } from '../support/observe/failure'
import { opened } from '../support/agents/opened'
import { valueOf } from '../support/observe/values'

describe.each(agentKinds)('monitor, on $kind', ({ start }) => {
  let agent: Agent
  let other: Connection

  beforeAll(async () => {
    agent = await start({ authKey: 'key' })
    other = await opened(agent)
  })
  afterAll(async () => {
    other.close()
    await stopAll(agent)
  })

  /** Lets the agent log a line at each of three levels, which all have this mark. */
  const logAll = async (mark: string) => {
    await valueOf(other.event(mark, 's3cret')) // DEBUG
    await valueOf(other.forceLeave(mark)) // INFO
    await refusalOf(agent, other.join(`${mark}/no host`)) // WARN
  }

  const having = (...texts: string[]) => {
    return (line: string) => texts.every((text) => line.includes(text))
  }

  const levelsOf = ({ values }: Recording<string>) =>
    new Set(values.map((line) => /\[(\w+)\]/.exec(line)?.[1] ?? line))

  it('emits the earlier lines of the log, then new ones, without payloads by default', async () => {
    await logAll('the-past')
    using connection = await opened(agent)
    using monitor = await listening(connection, connection.monitor())

    const before = await monitor.find('what was logged', having('[INFO]', 'the-past'))
    await logAll('the-present')
    const now = await monitor.find('what is being logged', having('[INFO]', 'the-present'))

    expect(before).toMatch(/^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d \[INFO\] agent: .*the-past$/)
    expect(now).toMatch(/^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d \[INFO\] agent: .*the-present$/)
    expect(monitor.values.filter(having('[DEBUG]'))).toEqual([])
    expect(monitor.values.filter(having('s3cret'))).toEqual([])
  })

  it.each<{ level: LogLevel; told: string[]; kept: string[] }>([
    { level: 'trace', told: ['[DEBUG]', '[INFO]', '[WARN]'], kept: [] },
    { level: 'debug', told: ['[DEBUG]', '[INFO]', '[WARN]'], kept: [] },
    { level: 'info', told: ['[INFO]', '[WARN]'], kept: ['DEBUG'] },
    { level: 'warn', told: ['[WARN]'], kept: ['DEBUG', 'INFO'] },
  ])('tells $told at the level $level', async ({ level, told, kept }) => {
    using connection = await opened(agent)
    using monitor = await listening(connection, connection.monitor(level))

    await logAll(`at-${level}`)

    const last = told.at(-1) ?? ''
    await monitor.find('the last of them', having(last, 'error joining'))
    for (const mark of told) expect(monitor.values.filter(having(mark))).not.toEqual([])
    for (const mark of kept) expect(levelsOf(monitor)).not.toContain(mark)
  })

  it('is one per connection: a second one is refused, the first goes on', async () => {
    using connection = await opened(agent)
    using monitor = await listening(connection, connection.monitor('info'))

    const refusal = await refusalOf(agent, connection.monitor('info'))

    expect(refusal).toMatchObject({ code: 'MONITOR_EXISTS', command: 'monitor', body: undefined })
    expect(refusal.message).toContain('Monitor already exists')
    await logAll('still-there')
    await monitor.find('a new line', having('still-there'))
  })

  it('comes once for a client: after a reconnect only the lines that are new', async () => {
    const sockets: Socket[] = []
    using client = createClient({
      ...{
        host: agent.host,
        port: agent.port,
        authKey: 'key',
        reconnect: { initialDelay: 10, maxDelay: 50 },
      },
      socket: (address) => {
        sockets.push(dial(address))
        return sockets.at(-1) as Socket
      },
    })
    using monitor = observe(client.monitor('debug'))
    const times = (text: string) => monitor.values.filter(having('Requesting', text)).length
    for (let round = 1; round <= 3; round++) {
      // Equal lines in one burst are all wanted.
      await Promise.all([1, 2, 3].map(() => valueOf(other.event(`burst-${round}.`))))
      await monitor.find('the newest line', () => times(`burst-${round}.`) === 3)
      for (const socket of sockets.splice(0)) socket.destroy()
      await valueOf(other.event(`missed-${round}.`))
    }
    await monitor.find('the last line', having('missed-3.'))
    for (let round = 1; round <= 3; round++)
      expect([times(`burst-${round}.`), times(`missed-${round}.`)]).toEqual([3, 1])
  })

  it('goes on for a client with the log of the restarted agent', async () => {
    let mortal = await start()
    try {
      using client = createClient({ port: mortal.port, reconnect: { initialDelay: 10, maxDelay: 50 } })
      using monitor = observe(client.monitor('debug'))
      await valueOf(client.event('before'))
      await monitor.find('the line before', having('before'))
      mortal = await mortal.restarted()
      await valueOf(client.event('after'))
      await monitor.find('the line after', having('after'))
      expect(monitor.values.filter(having('Requesting', 'before'))).toHaveLength(1)
    } finally {
      await stopAll(mortal)
    }
  })

  it.each(['', 'error', 'INFO'])('is refused at the call for the level %j', (level) => {
    expect(() => other.monitor(level as LogLevel)).toThrow(
      new TypeError(
        `the level of a monitor must be one of trace, debug, info, warn, err, not ${JSON.stringify(level)}`,
      ),
    )
  })
})

it('monitor emits an entry with several lines as one value', async () => {
  const agent = await serfAgent.start()
  try {
    using connection = await opened(agent)
    using monitor = await listening(connection, connection.monitor('warn'))
    await refusalOf(agent, connection.join('node/no host'))
    const entry = await monitor.find('the failed join', (value) => value.includes('error joining'))
    expect(entry).toMatch(/\[WARN\] .*\n[^]*no host/)
  } finally {
    await stopAll(agent)
  }
})
