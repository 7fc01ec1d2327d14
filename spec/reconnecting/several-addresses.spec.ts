import { Duplex } from 'node:stream'
import type { Observable } from 'rxjs'
import type { Client } from 'serfx'
import { failureOf } from '../support/observe/failure'
import { observe } from '../support/observe/recording'
import { virtualClient } from '../support/peers/virtual-client'

/** What a firewall that drops packets makes of an attempt to connect: nothing ever comes. */
const silence = () => new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => done() })

describe('the addresses of a client', () => {
  it('each get a share of the timeout, and the client goes back to the one that answered last', async () => {
    const dialled: string[] = []
    const { client, agent, clock } = virtualClient({
      addresses: ['silent:1', 'b:1', 'c:1'],
      timeout: 4_000,
      reconnect: { maxDelay: 0 },
      socket: ({ host }) => {
        dialled.push(host)
        return host === 'silent' ? silence() : agent.dial()
      },
    })
    const first = observe(client.event('x'))
    await clock.pass(1_000)
    expect(first).toMatchObject({ completed: true })
    agent.drop()
    await clock.pass(0)
    const second = observe(client.event('x'))
    await clock.pass(0)
    expect(second).toMatchObject({ completed: true })
    expect(dialled).toEqual(['silent', 'b', 'b'])
  })

  it.each<[string, (client: Client) => Observable<unknown>]>([
    ['tags', (client) => client.tags({ role: 'web' })],
    ['monitor', (client) => client.monitor('info')],
  ])('change at a failover also for %s, which opens its own connection', async (command, call) => {
    const hosts: string[] = []
    let silentHost = ''
    const { client, agent, clock } = virtualClient({
      addresses: ['a:1', 'b:1'],
      timeout: 3_000,
      reconnect: { maxDelay: 0 },
      socket: ({ host }) => {
        hosts.push(host)
        return host === silentHost ? silence() : agent.dial()
      },
    })
    observe(client.stream('user'))
    await clock.pass(0)
    silentHost = 'a'
    agent.drop()
    await clock.pass(1_000)
    expect(hosts.splice(0)).toEqual(['a', 'a', 'b'])

    silentHost = ''
    observe(call(client))
    await clock.pass(0)
    expect(hosts).toEqual(['b'])
    expect(agent.asked(command)).toHaveLength(1)
    client.close()
  })

  it('each get one share for the handshake and the key together', async () => {
    const { client, agent, clock } = virtualClient({
      addresses: ['a:1', 'b:1'],
      authKey: 'key',
      timeout: 3_000,
    })
    agent.silent.add('handshake').add('auth')
    observe(client.event('x'))
    await clock.pass(600)
    agent.asked('handshake').forEach(({ connection, seq }) => connection.reply(seq))
    await clock.pass(399)
    expect([agent.asked('auth').length, agent.dials]).toEqual([1, 1])
    await clock.pass(1)
    expect(agent.dials).toBe(2)
    client.close()
  })

  it('all get their turn within a short timeout', async () => {
    const { client, agent, clock } = virtualClient({
      addresses: ['silent:1', 'silent:2', 'silent:3', 'd:1'],
      timeout: 100,
      socket: ({ host }) => (host === 'silent' ? silence() : agent.dial()),
    })
    const event = observe(client.event('x'))
    await clock.pass(99)
    expect(event).toMatchObject({ completed: true })
  })

  it('are all tried, and the error has the reason of each', async () => {
    const { client, agent } = virtualClient({ addresses: ['a:1', 'b:2'] })
    agent.refusing = true
    await expect(failureOf(client.members())).resolves.toMatchObject({
      code: 'ECONNREFUSED',
      address: 'a:1, b:2',
      message: expect.stringContaining('cannot connect to any agent: a:1 (ECONNREFUSED), b:2 (ECONNREFUSED)'),
    })
    expect(agent.dials).toBe(2)
  })

  it('end with a TimeoutError if the last attempt has timed out, so that class and code agree', async () => {
    const { client, clock } = virtualClient({
      addresses: ['a:1', 'b:2'],
      timeout: 3_000,
      reconnect: { maxRetries: 1 },
      waitOnFirstConnect: true,
      socket: silence,
    })
    const self = observe(client.self())
    const stream = observe(client.stream('user'))
    await clock.pass(10_000)
    for (const { error } of [self, stream])
      expect(error).toMatchObject({ name: 'TimeoutError', code: 'TIMEOUT' })
    client.close()
  })
})
