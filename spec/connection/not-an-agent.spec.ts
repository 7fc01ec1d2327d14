import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { type AddressInfo, createServer } from 'node:net'
import { firstValueFrom } from 'rxjs'
import { connect, Connection, type ConnectionOptions, createClient, ProtocolError } from 'serfx'
import { failureOf } from '../support/observe/failure'
import { observe } from '../support/observe/recording'
import { frame, header, pack } from '../support/wire/pack'
import { Peer, type PeerConnection } from '../support/peers/peer'
import { until } from '../support/time/until'
import { valueOf } from '../support/observe/values'

/** A connection to a peer that follows the script once it has greeted. */
function against(
  script: (peer: PeerConnection, seq: number, command: string) => void,
  options: ConnectionOptions = {},
): Promise<Connection> {
  const peer = Peer.greeting(({ connection, seq, command }) => script(connection, seq, command))
  return firstValueFrom(connect(peer.options(options)))
}

/** The header of a reply, and then whatever. */
const headed = (seq: number, ...bytes: (Buffer | number[])[]) =>
  Buffer.concat([header(seq), ...bytes.map((piece) => Buffer.from(piece))])

describe('bytes of another protocol', () => {
  test('HTTP: the error shows what came, and the socket is given up', async () => {
    const server = createHttpServer()
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { port } = server.address() as AddressInfo
    const connection = new Connection({ host: '127.0.0.1', port })
    const [handshake, members] = [observe(connection.handshake()), observe(connection.members())]
    await until('the connection ends', () => connection.closed)
    for (const [{ error }, command] of [
      [handshake, 'handshake'],
      [members, 'members'],
    ] as const) {
      expect(error).toBeInstanceOf(ProtocolError)
      const cause = { message: expect.stringContaining('the reply begins with "HTTP/1.1 400 Bad Request') }
      expect(error).toMatchObject({ code: 'PROTOCOL_ERROR', cause })
      expect(String(error)).toContain(`${command}: the connection to 127.0.0.1:${port} was closed`)
      expect(String(error)).toContain('is it the port of another service?')
    }
    server.closeAllConnections()
    await new Promise((resolve) => server.close(resolve))
  })

  test('a TLS alert', async () => {
    const peer = new Peer(() => Buffer.from([0x15, 3, 1, 0, 2, 2, 0x46]))
    expect(await failureOf(connect(peer.options()))).toBeInstanceOf(ProtocolError)
  })
})

describe('frames without a request', () => {
  test('an unknown seq is ignored with its records, and no other request is affected', async () => {
    using connection = await against((peer, seq) =>
      peer.send(
        header(999),
        frame(999, { Event: 'user', LTime: 1, Name: 'x', Payload: null, Coalesce: false }),
        frame(0, { Members: [] }),
        frame(2n ** 53n - 1n, ['anything', { at: 'all' }]),
        frame(seq, { agent: { name: 'a' } }),
        frame(998, { Type: 'done', From: '', Payload: null }),
      ),
    )
    expect(await valueOf(connection.stats())).toMatchObject({ agent: { name: 'a' } })
    expect(await valueOf(connection.stats())).toMatchObject({ agent: { name: 'a' } })
  })

  test('an unknown seq as large as 64 bits can hold, and its body in pieces', async () => {
    const header = Buffer.concat([pack({ Error: '', Seq: 0 }).subarray(0, -1), Buffer.alloc(9, 0xff)])
    header[header.length - 9] = 0xcf
    const body = pack({ Members: [{ Name: 'a'.repeat(300) }] })
    using connection = await against((peer, seq) => {
      peer.send(header, body.subarray(0, 100))
      setImmediate(() => peer.send(body.subarray(100), frame(seq, { agent: {} })))
    })
    expect(await valueOf(connection.stats())).toMatchObject({ agent: { name: '' } })
  })
})

test.each([
  [
    'a message over maxFrameBytes',
    pack({ Members: [{ Name: 'a'.repeat(5_000) }] }),
    'raise the option maxFrameBytes',
  ],
  // Nothing follows these two headers, so the command would otherwise wait for its timeout.
  ['a list that claims 4,097 entries', Buffer.from('dc1001', 'hex'), 'raise the option maxFrameBytes'],
  ['a map that claims 4 billion entries', Buffer.from('dfffffffff', 'hex'), 'raise the option maxFrameBytes'],
  ['100,000 levels', Buffer.alloc(100_000, 0x91), 'raise the option maxFrameBytes'],
  ['an extension', Buffer.from('81d40000', 'hex'), 'extension'],
])('%s: the connection is given up, and the error says why', async (_name, bytes, reason) => {
  using connection = await against((peer, seq) => peer.send(headed(seq, bytes)), { maxFrameBytes: 4_096 })
  const error = await failureOf(connection.members())
  expect(error).toBeInstanceOf(ProtocolError)
  expect(error.message).toContain(`members: the connection to peer:7373 was closed`)
  expect(String(error.cause)).toContain(reason)
  expect(connection.closed).toBe(true)
})

test('strings that are not UTF-8 stay apart in names, tags and log lines', async () => {
  const bad = Buffer.from([0xa3, 0x61, 0xff, 0xfe])
  const member = Buffer.concat([
    Buffer.from([0x82]),
    pack('Name'),
    bad,
    pack('Tags'),
    Buffer.from([0x81]),
    bad,
    bad,
  ])
  using connection = await against((peer, seq, command) => {
    if (command === 'members') {
      peer.send(headed(seq, pack({ Members: 0 }).subarray(0, -1), [0x91], member))
    } else if (command === 'monitor') {
      peer.send(header(seq), headed(seq, [0x81], pack('Log'), bad))
    } else peer.send(pack({ Error: 0, Seq: 0 }).subarray(0, 7), bad, pack('Seq'), pack(seq))
  })
  const [shown] = await valueOf(connection.members())
  const kept = 'a\u{10FEFF}\u{10FEFE}'
  expect(shown).toMatchObject({ name: kept, tags: { [kept]: kept } })
  expect(await firstValueFrom(connection.monitor())).toBe(kept)
  const error = await failureOf(connection.event('e'))
  expect(error).toMatchObject({ name: 'RpcError', code: 'AGENT_ERROR' })
  expect(error.message).toContain(kept)
  expect(connection.closed).toBe(false)
})

test('a service that hangs up at once is named as one', async () => {
  const server = createServer((socket) => socket.end())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  using client = createClient({ host: '127.0.0.1', port, authKey: '' })
  expect((await failureOf(client.members())).message).toContain('the port of another service')
  server.close()
})
