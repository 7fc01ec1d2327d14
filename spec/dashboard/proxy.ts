import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

/** Passes connections on to the agent. `forward` gets each chunk, and the socket that it is meant for. */
export async function proxyOf(
  agent: { host: string; port: number },
  forward: (chunk: Buffer, to: Socket, isRequest: boolean) => unknown = (chunk, to) => to.write(chunk),
) {
  const sockets = new Set<Socket>()
  let isCut = false
  const server = createServer((client) => {
    if (isCut) return void client.destroy()
    const upstream = connect(agent.port, agent.host)
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      sockets.add(from.setNoDelay())
      from.on('data', (chunk: Buffer) => forward(chunk, to, from === client))
      from.on('error', () => undefined).on('close', () => to.destroy())
    }
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const cut = () => {
    isCut = true
    for (const socket of sockets) socket.destroy()
  }
  return {
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    cut,
    heal: () => (isCut = false),
    [Symbol.dispose]: () => {
      cut()
      server.close()
    },
  }
}
