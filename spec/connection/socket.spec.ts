import { once } from 'node:events'
import { Duplex } from 'node:stream'
import { mkdtempSync, rmSync } from 'node:fs'
import net, { type AddressInfo, createConnection, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect as tlsConnect, createServer as createTlsServer } from 'node:tls'
import { connect, Connection, ConnectionError, createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { observe } from '../support/observe/recording'
import { failureOf } from '../support/observe/failure'
import { freePort } from '../support/agents/free-port'
import { header } from '../support/wire/pack'
import { settle } from '../support/time/settle'
import { until } from '../support/time/until'
import { valueOf, valuesOf } from '../support/observe/values'

describe('a TCP socket', () => {
  let agent: TestAgent
  let requests: string[]
  beforeEach(async () => {
    agent = await TestAgent.start()
    requests = []
    agent.requests$.subscribe(({ command }) => requests.push(command))
  })
  afterEach(() => agent.stop())
  const options = () => ({ host: agent.host, port: agent.port, authKey: '' })

  it('has TCP_NODELAY and keepalive, and tries each address for 1.5 s', async () => {
    const noDelay = jest.spyOn(net.Socket.prototype, 'setNoDelay')
    const dialled = jest.spyOn(net, 'createConnection')
    using connection = await valueOf(connect(options()))
    const [given] = dialled.mock.calls[0] ?? []
    expect(given).toMatchObject({ host: agent.host, port: agent.port, noDelay: true, keepAlive: true })
    expect(given).toMatchObject({ keepAliveInitialDelay: 5_000, autoSelectFamilyAttemptTimeout: 1_500 })
    expect(noDelay).not.toHaveBeenCalledWith(false)
    expect(connection.closed).toBe(false)
    jest.restoreAllMocks()
  })

  it('has keepalive also if it is from the option socket', async () => {
    const socket = createConnection(options())
    const keepAlive = jest.spyOn(socket, 'setKeepAlive')
    using connection = await valueOf(connect({ ...options(), socket: () => socket }))
    expect(keepAlive).toHaveBeenCalledWith(true, 5_000)
    expect(connection.closed).toBe(false)
  })

  it('errors with what to do when nobody listens there', async () => {
    const port = await freePort()
    const error = await failureOf(connect({ port, host: '127.0.0.1', authKey: '' }))
    expect(error).toBeInstanceOf(ConnectionError)
    expect(error).toMatchObject({
      code: 'ECONNREFUSED',
      address: `127.0.0.1:${port}`,
      cause: expect.objectContaining({ code: 'ECONNREFUSED' }),
    })
    expect(error).toHaveProperty(
      'message',
      expect.stringMatching(new RegExp(`^cannot connect to 127.0.0.1:${port} .*serf agent`)),
    )
  })

  it.each(['no such host', `${'a'.repeat(64)}.invalid`, 'serfx..invalid'])(
    'errors when the host %p does not resolve',
    async (host) => {
      const error = await failureOf(connect({ host, port: 7373, authKey: '' }))
      expect(error).toBeInstanceOf(ConnectionError)
      expect(error).toMatchObject({ code: 'ENOTFOUND', address: `${host}:7373` })
      expect(error.message).toContain('does not resolve')
    },
  )

  it('errors every command that waits for it, by its own name, and is not dialled again', async () => {
    const port = await freePort()
    const connection = new Connection({ host: '127.0.0.1', port, authKey: '' })
    const pending = {
      handshake: observe<unknown>(connection.handshake()),
      stats: observe<unknown>(connection.stats()),
      stream: observe<unknown>(connection.stream()),
      query: observe<unknown>(connection.query('q')),
    }
    const closed = observe(connection.closed$)
    await until('the dial fails', () => connection.closed)
    for (const [command, { error }] of Object.entries(pending)) {
      expect(error).toHaveProperty(
        'message',
        expect.stringMatching(`^${command}: cannot connect to 127.0.0.1:${port} `),
      )
    }
    expect(closed).toMatchObject({ values: [{ code: 'ECONNREFUSED' }], completed: true })
    await expect(failureOf(connection.members())).resolves.toMatchObject({ code: 'ECONNREFUSED' })
  })

  it('is destroyed when the connection is closed during the dial', async () => {
    const connection = new Connection(options())
    const pending = observe(connection.handshake())
    connection.close()
    expect(pending.error).toMatchObject({ code: 'CLOSED' })
    expect(connection.closed).toBe(true)
    await valueOf(connect(options(), () => ['another']))
    expect(requests).toEqual(['handshake'])
  })

  it('delivers the reply that comes with the FIN, and ends itself', async () => {
    using connection = await valueOf(connect(options()))
    agent.faults.next('leave').reply({ error: '' }).drop('fin', { after: 'header' })
    const left = observe(connection.leave())
    await until('it is closed', () => connection.closed)
    expect(left).toMatchObject({ values: [undefined], completed: true })
    await until('the agent sees the end', () => agent.connections === 0)
  })

  it('errors the requests when it is reset', async () => {
    using connection = await valueOf(connect(options()))
    agent.faults.next('members').drop('rst')
    const pending = observe(connection.members())
    await until('the request errors', () => pending.error)
    expect(pending.error).toMatchObject({
      code: 'CONNECTION_LOST',
      message: expect.stringContaining('ECONNRESET'),
    })
  })
})

describe('the option socket', () => {
  it('is called with the address, once for each connection, when it is dialled', async () => {
    await using agent = await TestAgent.start()
    const socket = jest.fn(({ port }: { port: number }) => createConnection(port, '127.0.0.1'))
    const opening$ = connect({ host: 'tunnel', port: agent.port, authKey: '', socket }, ({ host }) => [host])
    expect(socket).not.toHaveBeenCalled()
    await expect(valuesOf(opening$)).resolves.toEqual(['tunnel'])
    expect(socket.mock.calls).toEqual([[{ host: 'tunnel', port: agent.port }]])
  })

  it('can return a unix socket', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'serfx-socket-'))
    // On Windows, Node uses named pipes in their place.
    const path = join(process.platform === 'win32' ? '\\\\?\\pipe' : '', folder, 'agent.sock')
    const accepted: Socket[] = []
    const server = createServer((socket) => {
      accepted.push(socket)
      socket.on('error', () => undefined)
      socket.once('data', () => socket.write(header(1)))
    })
    try {
      await new Promise<void>((resolve) => server.listen(path, resolve))
      const greeted = valuesOf(
        connect({ authKey: '', host: 'unix', socket: () => createConnection(path) }, ({ host }) => [host]),
      )
      await expect(greeted).resolves.toEqual(['unix'])
    } finally {
      for (const socket of accepted) socket.destroy()
      await new Promise((resolve) => server.close(resolve))
      rmSync(folder, { recursive: true, force: true })
    }
  })

  it('can return a socket that is no instance of the class of Node, and is written to once it is connected', async () => {
    const written: Buffer[] = []
    const duplex = new Duplex({
      read: () => undefined,
      write(this: Duplex, chunk: Buffer, _encoding, done) {
        written.push(chunk)
        this.push(header(1))
        done()
      },
    })
    const connecting = Object.assign(duplex, { connecting: true })
    const opened = observe(connect({ authKey: '', socket: () => connecting }, ({ host }) => [host]))
    await settle()
    expect(written).toEqual([])
    connecting.connecting = false
    connecting.emit('connect')
    await until('it has answered', () => opened.completed)
    expect(opened.values).toEqual(['127.0.0.1'])
  })

  it.each([
    ['nothing', undefined, 'not undefined'],
    ['a promise', Promise.resolve(), 'not .object Promise'],
  ])('errors when it returns %s', async (_, returned, message) => {
    const socket = () => returned as unknown as Duplex
    await expect(failureOf(connect({ authKey: '', socket }))).resolves.toMatchObject({
      name: 'ConnectionError',
      cause: { message: expect.stringMatching(`must return a Duplex, ${message}`) },
    })
  })
})

it('a TLS tunnel that refuses gives its own error', async () => {
  const server = createTlsServer({}).on('tlsClientError', () => undefined)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  using client = createClient({ host: '127.0.0.1', port, authKey: '', socket: (to) => tlsConnect({ ...to }) })
  const error = await failureOf(client.event('deploy'))
  expect(error).toMatchObject({ name: 'ConnectionError', code: 'EPROTO' })
  server.close()
})
