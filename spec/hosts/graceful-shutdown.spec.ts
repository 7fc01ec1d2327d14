import { serfMembers, startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Family, Host } from '../support/hosts/host'
import { fromManual, pastedTogether, replaced } from '../support/hosts/manual'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** Sends about 20 requests a second, and prints the address that has answered each, or the error. */
const caller = (setUp: string, target: string): string => `
  import { get } from 'node:http'
  import { setTimeout as sleep } from 'node:timers/promises'
  import { createClient } from 'serfx'
  ${setUp}
  for (let count = 0; ; count++) {
    const outcome = await new Promise((resolve) => {
      get(${target}, (response) => {
        const { remoteAddress } = response.socket
        response.resume().on('end', () => resolve(remoteAddress)).on('error', resolve)
      }).on('error', resolve)
    })
    console.log(String(outcome))
    await sleep(50)
  }`

/** Takes turns among the peers that peers.mjs has printed last. */
const BY_LIST = caller(
  `import { createInterface } from 'node:readline'
  let peers = []
  createInterface(process.stdin).on('line', (line) => {
    if (line.startsWith('peers:')) peers = line.match(/http\\S+/g) ?? []
  })
  while (peers.length === 0) await sleep(50)`,
  'peers[count % peers.length]',
)

const byLookup = (options: string): string =>
  caller('const { lookup } = createClient()', `'http://web.role.serf:8080/', { lookup, ${options} }`)

/** Waits until the agent of `observer` lists the service of `host`. */
const registered = (observer: Host, host: Host): Promise<void> =>
  eventually(async () => {
    const member = (await serfMembers(observer)).find(({ name }) => name === host.name)
    expect(member?.tags).toEqual({ role: 'web', port: '8080' })
  })

it.concurrent.each<Family>([4, 6])(
  'graceful shutdown loses no request from another host, with IPv%i',
  async (family) => {
    await using network = await startCluster(3, { family, config: () => ({ tags: {} }) })
    const [stopping, staying, calling] = [network.host(1), network.host(2), network.host(3)]
    const service = stopping.node(fromManual('graceful-shutdown.mjs'))
    await registered(calling, stopping)
    // There is only one service so far, so the connection that is kept alive goes to the one that will stop.
    const keepingAlive = calling.node(byLookup(''))
    const callers = [keepingAlive, calling.node(byLookup('agent: false'))]
    for (const each of callers) await each.printed(`${stopping.address}\n`)

    staying.node(fromManual('graceful-shutdown.mjs'))
    await registered(calling, staying)
    // peers.mjs registers its own host too, so it runs beside a service.
    staying.write('peers.mjs', fromManual('peers.mjs'))
    staying.write('caller.mjs', BY_LIST)
    const byList = staying.run(['sh', '-c', 'node peers.mjs | node caller.mjs'])
    for (const { address } of [stopping, staying]) await byList.printed(`${address}\n`)
    callers.push(byList)

    service.signal('SIGTERM')
    // A connection that is still open when the server closes could be cut just as a request is on its way.
    await keepingAlive.printed(`${staying.address}\n`)
    // With curl, because on a busy machine Node could need the rest of the pause to start.
    const stillServes = calling.run(['curl', '-fsSg', `http://${stopping.urlHost}:8080/`])
    expect(await stillServes.succeeded()).toEqual(['hello'])
    await service.succeeded()
    for (const each of callers) {
      await each.printed(new RegExp(`^(.*\\n){${each.lines.length + 10}}`))
      expect(each.lines.filter((line) => line !== stopping.address && line !== staying.address)).toEqual([])
      expect(each.lines.at(-1)).toBe(staying.address)
    }
  },
)

/** Answers a request only when the server has stopped listening, and after it has sent an event. */
const SLOW_ANSWER = `
  console.log('under way')
  const waiting = setInterval(() => {
    if (server.listening) return
    clearInterval(waiting)
    client.event('order').subscribe({ next: () => response.end(), error: () => response.writeHead(500).end() })
  }, 500)`

it.concurrent('a request that is under way when the server closes can still send an event', async () => {
  await using network = await startCluster(2)
  const [serving, calling] = [network.host(1), network.host(2)]
  const code = replaced(fromManual('graceful-shutdown.mjs'), "response.end('hello\\n')", SLOW_ANSWER)
  const service = serving.node(replaced(code, 'timer(10_000)', 'timer(0)'))
  await registered(calling, serving)
  const request = calling.node(`console.log((await fetch('http://${serving.urlHost}:8080/')).status)`)
  await service.printed('under way')
  service.signal('SIGTERM')
  expect(await request.succeeded()).toEqual(['200'])
  await service.succeeded()
})

it.concurrent(
  'with pausable.mjs and peers.mjs pasted in, it pauses, resumes and leaves no tags',
  async () => {
    await using network = await startCluster(1, { config: () => ({ tags: {} }) })
    const host = network.host(1)
    const hasTags = (tags: object) =>
      eventually(async () => expect((await serfMembers(host))[0]?.tags).toEqual(tags))
    const withoutKeepTags = (code: string) => code.replace(/^client\.keepTags.*\n/m, '')
    const graceful = replaced(fromManual('graceful-shutdown.mjs'), 'timer(10_000)', 'timer(0)')
    const service = host.node(
      pastedTogether(
        replaced(graceful, "{ role: 'web', port }", "unlessPaused({ role: 'web', port })"),
        withoutKeepTags(fromManual('pausable.mjs')),
        withoutKeepTags(fromManual('peers.mjs')),
      ),
    )
    await service.printed(`peers: http://${host.address}:8080/`)
    await host.serf('tags', '-set', 'maintenance=yes').succeeded()
    await hasTags({ maintenance: 'yes' })
    await host.serf('tags', '-delete', 'maintenance').succeeded()
    await hasTags({ role: 'web', port: '8080' })
    service.signal('SIGTERM')
    await service.succeeded()
    await hasTags({})
  },
)
