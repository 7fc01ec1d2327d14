import { inspect } from 'node:util'
import { Connection, createClient } from 'serfx'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { failureOf, refusalOf } from '../support/observe/failure'
import { observe } from '../support/observe/recording'
import { Peer } from '../support/peers/peer'
import { ready } from '../support/peers/ready'
import { virtualClient } from '../support/peers/virtual-client'
import { settle } from '../support/time/settle'
import { until } from '../support/time/until'
import { everyCommand } from '../support/wire/every-command'
import { header } from '../support/wire/pack'
import { valueOf, valuesOf } from '../support/observe/values'

const KEY = 'the key of this agent'
const others = Object.entries(everyCommand).filter(([name]) => name !== 'handshake' && name !== 'auth')

describe.each(agentKinds)('auth, on $kind', ({ start }) => {
  let locked: Agent
  let plain: Agent

  beforeAll(async () => {
    ;[locked, plain] = await Promise.all([
      start({ name: 'locked', authKey: KEY, encryptKey: 'T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s=' }),
      start({ name: 'plain' }),
    ])
  })
  afterAll(() => stopAll(locked, plain))

  /** After the handshake, before auth. */
  const greeted = async ({ host, port }: Agent, authKey = ''): Promise<Connection> => {
    const connection = new Connection({ host, port, authKey })
    await valueOf(connection.handshake())
    return connection
  }

  it('emits undefined for the right key, and commands are answered from then on', async () => {
    using connection = await greeted(locked)

    expect(await valuesOf(connection.auth(KEY))).toEqual([undefined])
    expect(await valueOf(connection.members())).toMatchObject([{ name: 'locked' }])
  })

  it('sends the key of the options unless it is given another', async () => {
    using connection = await greeted(locked, KEY)

    await refusalOf(locked, connection.auth('another'))
    expect(await valuesOf(connection.auth())).toEqual([undefined])
  })

  it('also counts for a query that has another connection look up whom it asks', async () => {
    using connection = await greeted(locked)

    await valueOf(connection.auth(KEY))

    const progress$ = connection.queryProgress('load', undefined, {
      filterTags: { role: /^(x)?$/ },
      timeout: 100,
    })
    expect((await valuesOf(progress$)).at(-1)).toMatchObject({ asked: ['locked'], done: true })
  })

  it('is refused for a wrong key, which the error does not show, and may be tried again', async () => {
    using connection = await greeted(locked)

    const refusal = await refusalOf(locked, connection.auth('wrong-key'))

    expect(refusal).toMatchObject({ code: 'INVALID_AUTH_TOKEN', command: 'auth', body: undefined })
    expect(refusal.message).toContain('Invalid authentication token')
    expect(refusal.message).not.toContain('wrong-key')
    expect(await valuesOf(connection.auth(KEY))).toEqual([undefined])
    expect(await valueOf(connection.members())).toHaveLength(1)
  })

  it('says what may have come with the key of a file', async () => {
    using connection = await greeted(locked)
    const refusal = await refusalOf(locked, connection.auth(`${KEY}\r\n`))
    expect(refusal.message).toContain('Check it for quotes, spaces and line ends')
    expect(refusal.message).not.toContain(KEY)
  })

  it('is named in the error of a connection that has the key, but has not sent it', async () => {
    using connection = await greeted(locked, KEY)

    const refusal = await refusalOf(locked, connection.members())

    expect(refusal.code).toBe('AUTH_REQUIRED')
    expect(refusal.message).toContain('await firstValueFrom(connection.auth()) after the handshake')
    expect(refusal.message).not.toContain(KEY)
    await valueOf(connection.auth())
    expect(await valueOf(connection.members())).toMatchObject([{ name: 'locked' }])
  })

  it.each(others)('comes before %s: without it the agent refuses, and goes on', async (command, run) => {
    using connection = await greeted(locked)

    const refusal = await refusalOf(locked, run(connection))

    expect(refusal).toMatchObject({ code: 'AUTH_REQUIRED', command, body: undefined })
    expect(refusal.message).toContain('Authentication required')
    // A second error comes where the agent has read the body for a request: it must not disturb what follows.
    expect(await valuesOf(connection.auth(KEY))).toEqual([undefined])
    expect(await valueOf(connection.members())).toMatchObject([{ name: 'locked' }])
  })

  it('is refused by an agent without a key, which accepts only the empty one', async () => {
    using connection = await greeted(plain)

    const refusal = await refusalOf(plain, connection.auth(KEY))

    expect(refusal).toMatchObject({ code: 'INVALID_AUTH_TOKEN', command: 'auth' })
    expect(await valuesOf(connection.auth(''))).toEqual([undefined])
    expect(await valueOf(connection.members())).toMatchObject([{ name: 'plain' }])
  })
})

describe('the key of a client', () => {
  it('is not tried again once the agent has refused it', async () => {
    const { client, agent, status, clock } = virtualClient({ authKey: 'old' })
    const endless = [client.stream('user'), client.membership(), client.monitor()].map(observe<unknown>)
    await settle()
    agent.answers.set('auth', () => ({ error: 'Invalid authentication token' }))
    agent.end() // the connection of the monitor
    agent.drop()
    await settle()
    const waiting = observe(client.event('x'))
    await clock.pass(2_000)
    for (const { error } of [...endless, waiting]) {
      expect(error).toMatchObject({ name: 'RpcError', code: 'INVALID_AUTH_TOKEN' })
    }
    expect(status.values.slice(2)).toEqual(['ready', 'reconnecting', 'idle'])
    const { dials } = agent
    const later = observe(client.members())
    await clock.pass(100_000)
    expect(later.error).toMatchObject({ code: 'INVALID_AUTH_TOKEN' })
    expect(agent.dials).toBe(dials)
    expect(agent.open).toHaveLength(0)
  })
})

describe('what is printed', () => {
  it('of a connection has no key', async () => {
    const peer = new Peer()
    peer.answer = ({ seq }) => header(seq)
    const connection = new Connection(peer.options({ authKey: 'the-secret' }))
    await valueOf(connection.handshake())
    await valueOf(connection.auth())
    expect(peer.requests[1]?.body).toEqual({ AuthKey: 'the-secret' })
    expect(inspect(connection)).toBe('Connection { peer:7373, open }')
    for (const options of [
      {},
      { depth: Infinity, showHidden: true },
      { customInspect: false, depth: Infinity, showHidden: true },
    ]) {
      expect(inspect(connection, options)).not.toContain('the-secret')
      expect(inspect({ deep: { connection } }, options)).not.toContain('the-secret')
    }
    expect(JSON.stringify({ connection })).toBe('{"connection":{"address":"peer:7373","closed":false}}')
    connection.close()
    expect(inspect(connection)).toBe('Connection { peer:7373, closed }')
    expect(inspect(await failureOf(connection.auth('another-secret')))).not.toMatch(/secret/)
  })

  it('of the errors of its commands has no key', async () => {
    const { peer, connection } = await ready()
    peer.answer = ({ command, seq }) =>
      command === 'auth' ? header(seq, 'Invalid authentication token') : undefined
    const refused = observe(connection.auth('the-secret'))
    const report = observe(connection.installKey('the-secret'))
    peer.reply(
      await peer.seqOf('install-key'),
      { Keys: { 'the-secret': 1 }, Messages: {}, NumErr: 1, NumNodes: 1, NumResp: 1 },
      '1/1 nodes reported failure',
    )
    await until('both have ended', () => refused.error && report.error)
    expect(inspect(refused.error, { depth: Infinity })).not.toContain('the-secret')
    expect(inspect(report.error, { depth: Infinity })).not.toContain('the-secret')
    expect(report.error).toHaveProperty('body', expect.objectContaining({ keys: { 'the-secret': 1 } }))
    connection.close()
  })

  it('of a client has no key and no private fields', () => {
    const client = createClient({ authKey: 'secret', addresses: ['a:1', 'b:2'] })
    // Some loggers and mocks wrap what they are given.
    for (const shown of [client, new Proxy(client, {})]) {
      expect(inspect({ shown }, { showHidden: true })).toBe('{ shown: Client { a:1, b:2, idle } }')
      expect(JSON.stringify({ shown })).toBe('{"shown":{"addresses":["a:1","b:2"],"status":"idle"}}')
    }
    expect(inspect(client, { customInspect: false, depth: Infinity, showHidden: true })).not.toContain(
      'secret',
    )
  })
})
