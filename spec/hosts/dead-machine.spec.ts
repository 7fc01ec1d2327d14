import { startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import { runExample } from '../support/hosts/example'
import type { Host } from '../support/hosts/host'
import { startNginx } from '../support/hosts/nginx'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** It answers with the name of its host, and never closes an idle connection. */
const SERVICE = `
  import { createServer } from 'node:http'
  import { hostname } from 'node:os'
  createServer({ keepAliveTimeout: 0 }, (_, response) => response.end(hostname()))
    .listen(8080, () => console.log('listening'))`

/**
 * At each SIGHUP, it sends 20 requests at once over connections that stay open, and prints the different bodies and
 * failures. They are POSTs, because nginx would repeat a GET at the other server, which hides the failure.
 */
const CALLER = `
  import { Agent, request } from 'node:http'
  import { text } from 'node:stream/consumers'
  const options = { method: 'POST', agent: new Agent({ keepAlive: true }) }
  const post = () => new Promise((resolve) =>
    request('http://127.0.0.1:8080/', options, async (response) => {
      const body = await text(response)
      resolve(response.statusCode === 200 ? body : response.statusCode)
    }).on('error', ({ code }) => resolve(code)).end())
  process.on('SIGHUP', async () => {
    const answers = await Promise.all(Array.from({ length: 20 }, post))
    console.log([...new Set(answers)].sort().join(' '))
  })
  setInterval(() => undefined, 60_000)
  console.log('ready')`

/** Starts the caller, and returns a function that sends one round of requests. */
async function startCaller(host: Host): Promise<() => Promise<string[] | undefined>> {
  const caller = host.node(CALLER)
  await caller.printed('ready\n')
  return async () => {
    const before = caller.lines.length
    caller.signal('SIGHUP')
    await eventually(() => expect(caller.lines).toHaveLength(before + 1))
    return caller.lines[before]?.split(' ')
  }
}

async function startHaproxy(proxy: Host): Promise<void> {
  await runExample(proxy, 'load-balancer.ts').printed('2 web servers')
  await proxy.run(['sh', '-c', 'exec haproxy -D -f haproxy.cfg 2>&1']).succeeded()
}

/** The defaults of nginx from 1.29.7. With them, an older one also needs the manual's `proxy_http_version`. */
const KEEP_IDLE_CONNECTIONS = {
  upstream: 'keepalive 32;',
  server: 'proxy_http_version 1.1; proxy_set_header Connection "";',
}

it.concurrent.each<[string, (proxy: Host, web: Host[]) => Promise<void>]>([
  ['HAProxy with load-balancer.ts', startHaproxy],
  ['nginx with its defaults', startNginx],
  ['an nginx that keeps idle connections', (proxy, web) => startNginx(proxy, web, KEEP_IDLE_CONNECTIONS)],
])('behind %s, a dead machine costs keep-alive callers no later request', async (_proxy, startProxy) => {
  await using network = await startCluster(3, {
    config: ({ number }) => ({ tags: number === 3 ? {} : { role: 'web', port: '8080' } }),
  })
  const [dying, staying, proxy] = [network.host(1), network.host(2), network.host(3)]
  for (const host of [dying, staying]) await host.node(SERVICE).printed('listening')
  await startProxy(proxy, [dying, staying])
  const send = await startCaller(proxy)
  // These rounds leave idle connections to both servers, if the proxy keeps any.
  for (let round = 0; round < 2; round++)
    await eventually(async () => expect(await send()).toEqual([dying.name, staying.name]))

  await dying.powerOff()
  expect(await send()).toEqual([staying.name])
})
