/**
 * Writes `spec/fixtures/wire/replies.json`: what a real agent sends in each scene of `wire-scenes.ts`, in hexadecimal
 * digits, one MessagePack object for each entry. `npm run capture-wire` runs it. Packages print a wrong version, so
 * pass the right one: SERF_VERSION="serf 0.9.4 (Debian 0.9.4~ds1-1+b13, linux/amd64)".
 *
 * The agents have Serf's default bind, ports and profile. So they run in a network namespace of their own, which has no
 * route out. This needs Linux, `unshare` and `ip`, but not root.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { until } from '../time/until'
import { unpack } from './unpack'
import { requestBytes, WireConnection } from './wire-connection'
import { AGENTS, type AgentKind, CLOSED_PORTS, GOSSIP, type Scene, SCENES } from './wire-scenes'

const FILE = join(__dirname, '../../fixtures/wire/replies.json')
const SERF = process.env['SERF_BIN'] ?? 'serf'
const IN_NAMESPACE = '--in-namespace'

interface DefaultAgent extends AsyncDisposable {
  host: string
  port: number
  authKey: string | undefined
}

async function startAgent(kind: AgentKind): Promise<DefaultAgent> {
  const options: { name: string; tags: Record<string, string>; authKey?: string; encryptKey?: string } =
    AGENTS[kind]
  const { name, tags, authKey, encryptKey } = options
  const config = JSON.stringify({ node_name: name, tags, rpc_auth: authKey, encrypt_key: encryptKey })
  const folder = mkdtempSync(join(tmpdir(), 'serfx-capture-'))
  writeFileSync(join(folder, 'agent.json'), config)
  const child = spawn(SERF, ['agent', `-config-dir=${folder}`], { stdio: ['ignore', 'pipe', 'inherit'] })
  const exited = once(child, 'exit')
  let log = ''
  child.stdout.on('data', (text) => (log += String(text)))
  // No scene must see the event about the agent's own start.
  await until(`${name} has started`, () => log.includes('Received event: member-join'))
  const stop = async () => {
    child.kill('SIGKILL')
    await exited
    rmSync(folder, { recursive: true })
  }
  return { host: '127.0.0.1', port: 7373, authKey, [Symbol.asyncDispose]: stop }
}

async function openAndClose(port: number): Promise<void> {
  const server = createServer().listen(port, GOSSIP.addr)
  await once(server, 'listening')
  await once(server.close(), 'close')
}

async function answering(agent: DefaultAgent, answer: string): Promise<WireConnection> {
  const connection = await WireConnection.greeted(agent)
  connection.send(requestBytes('stream', 2, { Type: 'query' }))
  await connection.received(1)
  void connection.received(3).then(([, , record]) => {
    const { ID } = unpack(record ?? Buffer.alloc(0)) as { ID: number }
    connection.send(requestBytes('respond', 3, { ID, Payload: Buffer.from(answer) }))
  })
  return connection
}

async function capture(agent: DefaultAgent, scene: Scene): Promise<string[]> {
  const other = scene.answer === undefined ? undefined : await answering(agent, scene.answer)
  using connection =
    scene.greeted === false ? await WireConnection.open(agent) : await WireConnection.greeted(agent)
  connection.send(Buffer.concat(scene.requests.map((request) => requestBytes(...request))))
  await connection.received(scene.objects)
  const { requests = [], objects = 0 } = scene.later ?? {}
  for (const request of requests) connection.send(requestBytes(...request))
  const total = scene.objects + objects
  await connection.received(total)
  // A monitor goes on to send lines that are not part of the scene.
  if (scene.name === 'monitor') connection.objects.length = total
  else if (scene.closes) await connection.ended()
  else if (agent.authKey === undefined) await connection.settled()
  other?.close()
  if (connection.objects.length !== total) {
    throw new Error(
      `${scene.name}: ${connection.objects.length} objects: ${JSON.stringify(connection.objects.map(unpack))}`,
    )
  }
  return connection.objects.map((bytes) => bytes.toString('hex'))
}

function versionOfAgent(): string {
  const printed = execFileSync(SERF, ['version'], { encoding: 'utf8' })
  return process.env['SERF_VERSION'] ?? printed.split('\n')[0] ?? ''
}

async function captureAll(): Promise<void> {
  for (const port of CLOSED_PORTS) await openAndClose(port)
  const replies: Record<string, string[]> = {}
  for (const kind of Object.keys(AGENTS) as AgentKind[]) {
    await using agent = await startAgent(kind)
    for (const scene of SCENES.filter((candidate) => candidate.agent === kind)) {
      replies[scene.name] = await capture(agent, scene)
      process.stdout.write(`${scene.name}\n`)
    }
  }
  writeFileSync(FILE, `${JSON.stringify({ agent: versionOfAgent(), replies }, undefined, 2)}\n`)
}

/** Starts this program again in a new namespace. An agent with the default bind needs a private address there. */
function enterNamespace(): void {
  const setUp = `ip link set lo up; ip address add ${GOSSIP.addr}/32 dev lo; exec "$@"`
  const program = [process.execPath, ...process.execArgv, __filename, IN_NAMESPACE]
  const { status, error } = spawnSync(
    'unshare',
    ['--user', '--map-root-user', '--net', 'sh', '-ec', setUp, 'sh', ...program],
    { stdio: 'inherit', env: { ...process.env, PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` } },
  )
  if (error) throw error
  process.exitCode = status ?? 1
}

if (process.argv.includes(IN_NAMESPACE)) void captureAll()
else enterNamespace()
