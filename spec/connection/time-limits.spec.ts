import { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import type { Observable } from 'rxjs'
import type { Connection } from 'serfx'
import { observe } from '../support/observe/recording'
import { ready, timedConnection } from '../support/peers/ready'
import { ManualClock } from '../support/time/manual-clock'
import { settle } from '../support/time/settle'
import { frame } from '../support/wire/pack'

/** A socket that does not connect before the spec says so. */
function connecting(): Socket {
  const socket = new Socket()
  Object.defineProperty(socket, 'connecting', { value: true, configurable: true })
  return socket
}

describe('a connection that is not open yet', () => {
  it('leaves each command its own time, in which the reply must come too', async () => {
    const clock = new ManualClock()
    const connection = timedConnection({ host: 'agent', timeout: 250, socket: connecting }, clock)
    const first = observe(connection.members())
    await clock.pass(100)
    const second = observe(connection.stats())
    await clock.pass(149)
    expect(first.ended).toBe(false)
    await clock.pass(1)
    expect(first.error).toMatchObject({
      name: 'TimeoutError',
      message: expect.stringMatching(/^members: cannot connect to agent:7373 within 250 ms/),
    })
    expect(second.ended).toBe(false)
    await clock.pass(100)
    expect(second.error).toMatchObject({ name: 'TimeoutError', notSent: true })
    connection.close()
  })

  it('goes on connecting when all who waited have unsubscribed', () => {
    const socket = connecting()
    const connection = timedConnection({ host: 'agent', socket: () => socket }, new ManualClock())
    connection.members().subscribe().unsubscribe()
    expect(connection.closed).toBe(false)
    expect(socket.destroyed).toBe(false)
    connection.close()
    expect(socket.destroyed).toBe(true)
  })
})

describe('the time that a reply has', () => {
  it.each<[string, (connection: Connection) => Observable<unknown>, number]>([
    ['members', (connection) => connection.members(), 10_000],
    ['stats', (connection) => connection.stats(), 10_000],
    ['stream', (connection) => connection.stream(), 10_000],
    ['query', (connection) => connection.query('q', undefined, { timeout: 60_000 }), 10_000],
    ['tags', (connection) => connection.tags({ role: 'web' }), 30_000],
    ['force-leave', (connection) => connection.forceLeave('a'), 120_000],
    ['join', (connection) => connection.join('a'), 120_000],
    ['leave', (connection) => connection.leave(), 120_000],
    ['install-key', (connection) => connection.installKey('k'), 120_000],
    ['use-key', (connection) => connection.useKey('k'), 120_000],
    ['remove-key', (connection) => connection.removeKey('k'), 120_000],
    ['list-keys', (connection) => connection.listKeys(), 120_000],
    ['no-such', (connection) => connection.request('no-such'), 10_000],
    ['join, raw', (connection) => connection.request('join'), 120_000],
  ])('of %s', (_name, command, longest) => {
    for (const timeout of [undefined, 300, 0]) {
      const clock = new ManualClock()
      const socket = () => new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => done() })
      const connection = timedConnection({ host: 'agent', timeout, socket }, clock)
      command(connection).subscribe({ error: () => undefined })
      const limit = timeout ?? longest
      expect(clock.due()).toEqual(limit === 0 ? [] : [limit])
      connection.close()
      expect(clock.due()).toEqual([])
    }
  })

  it('may pass because of an earlier command of the connection, and the error names that', async () => {
    const clock = new ManualClock()
    const { peer, connection } = await ready({}, clock)
    observe(connection.join('a'))
    const members = observe(connection.members())
    await peer.seqOf('members')
    await clock.pass(10_000)
    expect(members.error).toMatchObject({
      message: expect.stringContaining('The agent is still busy with an earlier command, join'),
    })
    connection.close()
  })

  it('has not passed for a reply that has arrived and is not read yet', async () => {
    const clock = new ManualClock()
    const { peer, connection } = await ready({ timeout: 100 }, clock)
    const members = observe(connection.members())
    const seq = await peer.seqOf('members')
    const stats = observe(connection.stats())
    await settle()
    // As when the process was busy: the timers go off, then the socket is read.
    setImmediate(() => peer.send(frame(seq, { Members: [] })))
    await clock.pass(100)
    expect(members).toMatchObject({ values: [[]], completed: true })
    expect(stats.error).toMatchObject({ message: expect.stringContaining('no reply from peer:7373') })
    connection.close()
  })
})
