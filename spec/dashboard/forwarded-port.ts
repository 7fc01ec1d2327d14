import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import type { Host } from '../support/hosts/host'

/**
 * Lets the browser reach a port on a host's loopback, as `ssh -L` would. No route leads into the host's network, so
 * the connections go through a Unix socket in its folder.
 */
export async function forwardedPort(host: Host, port: number): Promise<{ address: string } & Disposable> {
  const inside = host.node(`
    import { connect, createServer } from 'node:net'
    import { pipeline } from 'node:stream'
    createServer((client) => pipeline(client, connect(${port}, '127.0.0.1'), client, () => {}))
      .listen('forwarded.sock', () => console.log('listening'))`)
  await inside.printed('listening')
  const outside = createServer((client) =>
    pipeline(client, connect(join(host.folder, 'forwarded.sock')), client, () => undefined),
  ).listen(0, '127.0.0.1')
  await once(outside, 'listening')
  return {
    address: `127.0.0.1:${(outside.address() as AddressInfo).port}`,
    [Symbol.dispose]: () => outside.close(),
  }
}
