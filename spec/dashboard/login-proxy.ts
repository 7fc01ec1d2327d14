import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'

/** Serves the dashboard at `path` to those who send `login`, as nginx does with `auth_basic`. */
export async function loginProxyOf(dashboardUrl: string, path: string, login: string) {
  const server = createServer((incoming, outgoing) => {
    const { method, headers, url = '' } = incoming
    if (headers.authorization !== `Basic ${btoa(login)}`)
      return void outgoing.writeHead(401, { 'WWW-Authenticate': 'Basic realm="serf"' }).end()
    if (!url.startsWith(path)) return void outgoing.writeHead(404).end()
    const upstream = request(dashboardUrl + url.slice(path.length), { method, headers, agent: false })
    upstream.on('response', (answer) =>
      answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers)),
    )
    upstream.on('error', () => outgoing.destroy())
    incoming.pipe(upstream)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  }
}
