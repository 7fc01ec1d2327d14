import type { Child } from '../support/hosts/child'
import { startAgent } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromManual, replaced } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** The host name in the manual's program. */
const NAME = 'web-1.example'

/** Only a stream: a command would notice the dead connection by its timeout, without the help of TCP's keep-alive. */
const FOLLOW = `
  client.status$.subscribe(console.log)
  client.stream('user').subscribe(({ name }) => console.log(name))`

/** Sends an event until the client has received it, because `ready` comes before the agent has opened the stream. */
const expectEvent = (server: Host, client: Child, name: string): Promise<void> =>
  eventually(async () => {
    await server.serf('event', '-coalesce=false', name).succeeded()
    await client.printed(`${name}\n`, 2_000)
  })

async function expectToSurvivePowerFailure(
  server: Host,
  client: Child,
  boot: () => Promise<unknown>,
  afterPowerOff?: () => void,
): Promise<void> {
  await expectEvent(server, client, 'before')
  await server.powerOff()
  afterPowerOff?.()
  await client.printed('reconnecting')
  await server.powerOn()
  await boot()
  await expectEvent(server, client, 'after')
  expect([...new Set(client.lines.slice(client.lines.indexOf('before')))]).toEqual([
    'before',
    'reconnecting',
    'ready',
    'after',
  ])
}

it.concurrent(
  "a stream through TCP notices that the agent's host has lost its power, and goes on later",
  async () => {
    await using network = await Network.start(2)
    const [server, office] = [network.host(1), network.host(2)]
    const boot = () => startAgent(network, server, { retry_join: [], rpc_addr: '0.0.0.0:7373' })
    await boot()
    const code = `import { createClient } from 'serfx'\nconst client = createClient()${FOLLOW}`
    const client = office.node(code, { ...server.env, SERF_RPC_ADDR: `${server.address}:7373` })
    await expectToSurvivePowerFailure(server, client, boot)
  },
)

/** An agent behind a TLS proxy, and another host that trusts the proxy's certificate. */
async function startTlsProxy(network: Network) {
  const [server, office] = [network.host(1), network.host(2)]
  const subject = `-subj /CN=${NAME} -addext subjectAltName=DNS:${NAME}`
  const key = '-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout proxy.pem.key'
  await server.run(['sh', '-c', `exec openssl req -x509 ${subject} ${key} -out proxy.pem 2>&1`]).succeeded()
  server.write(
    'haproxy.cfg',
    'listen serf\n  mode tcp\n  bind :7374 ssl crt proxy.pem\n  server agent 127.0.0.1:7373\n',
  )
  const boot = async () => {
    await startAgent(network, server, { retry_join: [] })
    await server.run(['sh', '-c', 'exec haproxy -D -f haproxy.cfg 2>&1']).succeeded()
  }
  await boot()
  office.write('/etc/hosts', `${server.address} ${NAME}\n`)
  Object.assign(office.env, {
    SERF_RPC_AUTH: server.env['SERF_RPC_AUTH'],
    NODE_EXTRA_CA_CERTS: `${server.folder}/proxy.pem`,
  })
  return { server, office, boot }
}

/** The manual's program, with a stream instead of its command. */
function followThroughTls(): string {
  const code = replaced(fromManual('through-tls.mjs'), 'const { members }', 'const client')
  return code.slice(0, code.indexOf('members()')) + FOLLOW
}

it.concurrent(
  "a stream through TLS notices that the agent's host has lost its power, and goes on later",
  async () => {
    await using network = await Network.start(2)
    const { server, office, boot } = await startTlsProxy(network)
    expect(await office.node(fromManual('through-tls.mjs')).succeeded()).toEqual(['1'])

    // The heartbeat would notice the dead connection even without TCP's keep-alive.
    const client = office.node(replaced(followThroughTls(), 'heartbeat: 5_000,', ''))
    await expectToSurvivePowerFailure(server, client, boot)
  },
)

// TCP sends no keep-alive while data is unacknowledged. Without a heartbeat, this client would wait for 16 minutes.
it.concurrent('through-tls.mjs notices a dead connection on which a command has given up', async () => {
  await using network = await Network.start(2)
  const { server, office, boot } = await startTlsProxy(network)
  const client = office.node(`${followThroughTls()}
    import { timeout } from 'rxjs'
    process.on('SIGHUP', () => client.members().pipe(timeout(2_000)).subscribe({ error() {} }))`)
  await expectToSurvivePowerFailure(server, client, boot, () => client.signal('SIGHUP'))
})
