import { Connection, type ConnectionOptions } from 'serfx'
import { Channel } from '../../../lib/connection/channel'
import { type Clock, systemClock } from '../../../lib/support/clock'
import { resolveOptions } from '../../../lib/connection/connection-options'
import { frame } from '../wire/pack'
import { Peer } from './peer'
import { valueOf } from '../observe/values'

interface Ready {
  peer: Peer
  connection: Connection
}

/** A connection for which time passes as this clock says. */
export function timedConnection(options: ConnectionOptions, clock: Clock): Connection {
  return new Connection(new Channel(resolveOptions({ authKey: '', ...options }), { clock }))
}

/** A connection that has shaken hands with a peer in memory. The handshake had seq 1. */
export async function ready(more: ConnectionOptions = {}, clock = systemClock): Promise<Ready> {
  const peer = Peer.greeting()
  const connection = timedConnection(peer.options(more), clock)
  await valueOf(connection.handshake())
  return { peer, connection }
}

/** Checks that the connection still works: a command is sent and answered. */
export async function expectUsable({ peer, connection }: Ready): Promise<void> {
  const { answer } = peer
  peer.answer = (request) =>
    request.command === 'stats' ? frame(request.seq, { agent: { name: 'usable' } }) : answer(request)
  await expect(valueOf(connection.stats())).resolves.toMatchObject({ agent: { name: 'usable' } })
  peer.answer = answer
}
