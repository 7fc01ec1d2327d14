import { dirname } from 'node:path'
import { runAgent, untilRunning } from '../support/hosts/agent-process'
import { type Child, PATH } from '../support/hosts/child'
import { allAlive, FIRST_KEY, KEYRING, serfMembers } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromManual, replaced, withPathsOf } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'
import { quote } from '../support/run/quote'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** Takes the place of the loop's `sleep`, so that the spec starts each round. */
const PAUSE = 'echo paused; until rm go 2>/dev/null; do sleep 0.1; done'

function fromConfigMap(file: string): string {
  const [, text] = new RegExp(`^  ${file}: \\|\\n((?:    .*\\n)+)`, 'm').exec(fromManual('serf.yaml')) ?? []
  if (text === undefined) throw new Error(`the manifest has no ${file}`)
  return text.replace(/^ {4}/gm, '')
}

/** Returns a PATH in which `serf` is the version under test. */
function pathWithSerf(host: Host): string {
  const serf = quote(process.env['SERF_BIN'] ?? 'serf')
  const wrapper = host.write('bin/serf', `#!/bin/sh\nPATH=${quote(PATH)} exec ${serf} "$@"\n`)
  return `${dirname(wrapper)}:${PATH}`
}

/** Runs the manifest's agent.sh on a host, where `serf` resolves to `pods`, as the headless Service does. */
async function startSidecar(host: Host, pods: readonly Host[], ...flags: string[]): Promise<Child> {
  await host.serf('version').succeeded() // so that a machine without Serf skips these specs
  host.write('/etc/hosts', pods.map(({ address }) => `${address} serf\n`).join(''))
  host.write(KEYRING, JSON.stringify([FIRST_KEY]))
  host.write('/etc/serf/serf.json', withPathsOf(host, fromConfigMap('serf.json')))
  const script = replaced(withPathsOf(host, fromConfigMap('agent.sh')), 'sleep 30', PAUSE)
  // Without RESOLV_MULTI, glibc may read only the first address of a name from /etc/hosts (host.conf(5)).
  const env = { PATH: pathWithSerf(host), RESOLV_MULTI: 'on' }
  const sidecar = runAgent(host, ['sh', host.write('/etc/serf/agent.sh', script), ...flags], env)
  await untilRunning(sidecar)
  await sidecar.printed('Join completed')
  await sidecar.printed('paused')
  return sidecar
}

/** Starts the sidecars of all these hosts, and returns that of the first. */
async function startPods(first: Host, ...others: Host[]): Promise<Child> {
  const pods = [first, ...others]
  for (const host of others) await startSidecar(host, pods)
  return startSidecar(first, pods)
}

/** Lets the loop run once, and returns what the sidecar has printed meanwhile. */
async function runLoop(host: Host, sidecar: Child): Promise<string> {
  const start = sidecar.stdout.length
  host.write('go', '')
  await eventually(() => expect(sidecar.stdout.slice(start)).toContain('paused'))
  return sidecar.stdout.slice(start)
}

it.concurrent('agent.sh makes two groups one, and does not join a whole cluster again', async () => {
  await using network = await Network.start(4)
  const [host, apart] = [network.host(1), network.hosts.slice(2)]
  await network.cutOff(...apart)
  const sidecar = await startPods(host, network.host(2), ...apart)
  await allAlive(apart)
  expect(await runLoop(host, sidecar)).toContain('Error joining')

  await network.heal(...apart)
  expect(await serfMembers(host)).toHaveLength(2)
  expect(await runLoop(host, sidecar)).toContain('agent: joining')
  await allAlive(network.hosts)

  expect(await runLoop(host, sidecar)).not.toContain('agent: joining')
})

it.concurrent('agent.sh does not take 10.0.0.1 for known because it knows 10.0.0.10', async () => {
  await using network = await Network.start(10)
  const [host, other] = [network.host(10), network.host(1)]
  await network.cutOff(other)
  const sidecar = await startPods(host, other)
  await network.heal(other)
  expect(await runLoop(host, sidecar)).toContain('agent: joining: [10.0.0.1] replay: false')
  await allAlive([host, other])
})

it.concurrent('agent.sh leaves the cluster at SIGTERM', async () => {
  await using network = await Network.start(2)
  const sidecar = await startPods(network.host(1), network.host(2))
  await allAlive(network.hosts)
  sidecar.signal('SIGTERM')
  await eventually(async () =>
    expect(await serfMembers(network.host(2))).toMatchObject([{ status: 'left' }, { status: 'alive' }]),
  )
})

it.concurrent('agent.sh passes on the -rpc-addr of a DaemonSet', async () => {
  await using network = await Network.start(2)
  const [host, caller] = [network.host(1), network.host(2)]
  const address = `[${host.address}]:7373`
  await startSidecar(host, [host], `-rpc-addr=${address}`)
  const code = `import { createClient } from 'serfx'
    createClient().self().subscribe(({ name }) => console.log(name))`
  expect(await caller.node(code, { SERF_RPC_ADDR: address }).succeeded()).toEqual([host.name])
})

it.concurrent('the startup probe succeeds only while its agent lists an alive web server', async () => {
  await using network = await Network.start(2)
  const [job, web] = [network.host(1), network.host(2)]
  const [, command = ''] = /\[sh, -c, '(.*)'\]/.exec(fromManual('startup-probe.yaml')) ?? []
  const env = { PATH: pathWithSerf(job) }
  const probe = () => job.run(['sh', '-c', command], env).ended()
  const server = await startSidecar(web, [web], '-tag=role=web')
  expect(await probe()).toBe(1) // no agent

  await startSidecar(job, [job])
  expect(await probe()).toBe(1) // not joined

  await job.serf('join', web.address).succeeded()
  expect(await probe()).toBe(0)

  server.signal('SIGTERM')
  await eventually(async () => expect(await probe()).toBe(1))
})
