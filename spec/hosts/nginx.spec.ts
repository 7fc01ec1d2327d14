import { PATH } from '../support/hosts/child'
import { startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromManual, replaced, withPathsOf } from '../support/hosts/manual'
import { type NginxSettings, startNginx } from '../support/hosts/nginx'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** It notes each request, and answers with the name of its host, unless there is a file `hang`. */
const SERVICE = `
  import { appendFileSync, existsSync } from 'node:fs'
  import { createServer } from 'node:http'
  import { hostname } from 'node:os'
  createServer(({ method }, response) => {
    appendFileSync('requests', method + '\\n')
    if (!existsSync('hang')) response.end(hostname())
  }).listen(8080, () => console.log('listening'))`

/** Two web hosts behind nginx on a third host. */
async function startHosts(settings: NginxSettings, service = SERVICE) {
  const network = await startCluster(3, {
    config: ({ number }) => ({ tags: number === 3 ? {} : { role: 'web', port: '8080' } }),
  })
  const [web, proxy] = [network.hosts.slice(0, 2), network.host(3)]
  try {
    for (const host of web) await host.node(service).printed('listening')
    await startNginx(proxy, web, settings)
  } catch (error) {
    await network[Symbol.asyncDispose]()
    throw error
  }
  return { web, proxy, [Symbol.asyncDispose]: () => network[Symbol.asyncDispose]() }
}

/** Sends requests one after another. Returns the body of each success, and the status of each failure. */
const send = (proxy: Host, method: string, count: number): Promise<string[]> =>
  proxy
    .node(
      `for (let count = 0; count < ${count}; count++) {
        const response = await fetch('http://127.0.0.1:8080/', { method: '${method}' })
        console.log(response.ok ? await response.text() : String(response.status))
      }`,
    )
    .succeeded()

it.concurrent('nginx keeps a visitor on one server with ip_hash', async () => {
  await using hosts = await startHosts({ upstream: 'ip_hash;' })
  const servers = [...new Set(await send(hosts.proxy, 'GET', 10))]
  expect(hosts.web.map(({ name }) => [name])).toContainEqual(servers)
})

it.concurrent('nginx sends a GET that times out to each server only once', async () => {
  await using hosts = await startHosts({ location: 'proxy_read_timeout 2s;' })
  for (const host of hosts.web) host.write('hang', '')
  expect(await send(hosts.proxy, 'GET', 1)).toEqual(['504'])
  await eventually(() => expect(hosts.web.map((host) => host.read('requests'))).toEqual(['GET\n', 'GET\n']))
})

it.concurrent('nginx avoids a service that hangs, although its agent is alive', async () => {
  // The healthy service must always answer within this time, or nginx avoids it too.
  await using hosts = await startHosts({ location: 'proxy_read_timeout 10s;' })
  const [healthy, hung] = hosts.web as [Host, Host]
  hung.write('hang', '')
  // nginx would repeat a GET at the other server, which hides the failure.
  const failures = (await send(hosts.proxy, 'POST', 20)).filter((answer) => answer !== healthy.name)
  // It tries the server again after 10 s, which can pass on a busy machine.
  expect([['504'], ['504', '504']]).toContainEqual(failures)
})

// Linux repeats a lost SYN after 1 s, and again after 2 or 3 s (tcp_syn_linear_timeouts in ip-sysctl.rst).
it.concurrent.each([1, 2])('nginx fails no request if SYNs get lost: %i for each server', async (count) => {
  await using hosts = await startHosts({})
  const rules = [
    'add table inet loss',
    'add chain inet loss input { type filter hook input priority 0; }',
    `add rule inet loss input tcp dport 8080 tcp flags syn numgen inc mod 1000 < ${count} counter drop`,
  ]
  for (const host of hosts.web) await host.run(['nft', rules.join('; ')]).succeeded()
  const answers = await send(hosts.proxy, 'GET', 10)
  expect(new Set(answers)).toEqual(new Set(hosts.web.map(({ name }) => name)))
  for (const host of hosts.web)
    expect((await host.run(['nft', 'list ruleset']).succeeded()).join()).toContain(`packets ${count} `)
})

/** The defaults of nginx from 1.29.7. The manual's directives override those of the `server` block. */
const NEW_DEFAULTS = {
  upstream: 'keepalive 32;',
  server: 'proxy_http_version 1.1; proxy_set_header Connection "";',
}

it.concurrent('nginx with the defaults of 1.29.7 shows a cut answer as an error', async () => {
  const service = `
    import { createServer } from 'node:http'
    createServer(({ url }, response) => {
      response.write('row', () => (url === '/cut' ? response.destroy() : response.end()))
    }).listen(8080, () => console.log('listening'))`
  await using hosts = await startHosts(NEW_DEFAULTS, service)
  const caller = hosts.proxy.node(`
    const read = (path) => fetch('http://127.0.0.1:8080' + path).then((response) => response.text())
    for (const path of ['/cut', '/whole']) console.log(await read(path).catch(() => 'error'))`)
  expect(await caller.succeeded()).toEqual(['error', 'row'])
})

/** The servers in the file that the program writes. */
const listedServers = (proxy: Host): string[] | undefined =>
  proxy
    .read('/etc/nginx/web.conf')
    .match(/(?<=server ).*(?=;)/g)
    ?.sort()

it.concurrent('nginx still reloads while a member has an invalid port', async () => {
  await using hosts = await startHosts({})
  const [healthy, odd] = hosts.web as [Host, Host]
  const setPort = (host: Host, port: string) => host.serf('tags', '-set', `port=${port}`).succeeded()
  async function expectServers(...servers: string[]): Promise<void> {
    await eventually(() => expect(listedServers(hosts.proxy)).toEqual(servers))
    await hosts.proxy.run(['bin/nginx', '-t', '-q']).succeeded()
  }
  for (const [valid, invalid] of [
    ['1', '0'],
    ['65535', '65536'],
    ['080', '0x50'], // `Number` accepts this one and the next.
    ['80', '80\n'],
    ['8081', '80800'],
  ] as const) {
    await setPort(odd, valid)
    await expectServers(`${healthy.address}:8080`, `${odd.address}:${valid}`)
    await setPort(odd, invalid)
    await expectServers(`${healthy.address}:8080`)
  }

  const moved = replaced(replaced(SERVICE, '8080', '9090'), 'hostname()', "'moved'")
  await healthy.node(moved).printed('listening')
  await setPort(healthy, '9090')
  await eventually(async () => expect(await send(hosts.proxy, 'GET', 2)).toEqual(['moved', 'moved']))
})

it.concurrent('the program for nginx keeps its file if no member has a valid port', async () => {
  await using network = await startCluster(2, { config: () => ({ tags: { role: 'web', port: '0' } }) })
  const proxy = network.host(1)
  proxy.write('/etc/nginx/web.conf', 'the last list')
  // The program ends after its first list.
  const code = replaced(fromManual('nginx.mjs'), '.membership()', '.membership().pipe(first())')
  await proxy.node(`import { first } from 'rxjs'\n${withPathsOf(proxy, code)}`).succeeded()
  expect(proxy.read('/etc/nginx/web.conf')).toBe('the last list')
})

it.concurrent('the program for nginx reloads for a new port, but not for another tag', async () => {
  await using network = await startCluster(2, { config: () => ({ tags: { role: 'web', port: '8080' } }) })
  const proxy = network.host(1)
  proxy.write('/etc/nginx/.keep', '')
  proxy.write('bin/nginx', '#!/bin/sh\ncat etc/nginx/web.conf >>loaded\n')
  // It prints each load that it sees, and does not merge that change with the next one.
  const print = `tap((members) => console.log('load', members.get('${proxy.name}').tags.load))`
  const code = replaced(
    replaced(fromManual('nginx.mjs'), 'settle(500, 5_000)', 'settle(0)'),
    '.membership()',
    `.membership().pipe(${print})`,
  )
  const program = proxy.node(`import { tap } from 'rxjs'\n${withPathsOf(proxy, code)}`, {
    PATH: `${proxy.folder}/bin:${PATH}`,
  })
  await eventually(() => expect(proxy.read('loaded')).toContain(':8080'))
  await proxy.serf('tags', '-set', 'load=1').succeeded()
  await program.printed('load 1')
  await proxy.serf('tags', '-set', 'port=9090').succeeded()
  await eventually(() => expect(proxy.read('loaded')).toContain(':9090'))
  expect(proxy.read('loaded').match(/upstream/g)).toHaveLength(2)
})
