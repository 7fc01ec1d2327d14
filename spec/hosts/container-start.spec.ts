import { dirname } from 'node:path'
import { type Child, PATH } from '../support/hosts/child'
import { serfMembers } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromManual, gracefulShutdownUntilGo } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'
import { quote } from '../support/run/quote'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** Runs start.sh on the first host, where `web` resolves to all hosts, as in Compose. */
async function start(network: Network, command: readonly string[], newline = '\n'): Promise<Child> {
  const host = network.host(1)
  await host.serf('version').succeeded() // so that a machine without Serf skips these specs
  host.write('/etc/hosts', network.hosts.map(({ address }) => `${address} web\n`).join(''))
  host.write('start.sh', fromManual('start.sh').replaceAll('\n', newline))
  const serf = quote(process.env['SERF_BIN'] ?? 'serf')
  const wrapper = host.write(
    'bin/serf',
    `#!/bin/sh\necho $$ >agent.pid\nPATH=${quote(PATH)} exec ${serf} "$@"\n`,
  )
  return host.run(['bash', 'start.sh', ...command], { PATH: `${dirname(wrapper)}:${PATH}` })
}

/** Starts graceful-shutdown.mjs with start.sh. Its pause lasts until the spec writes the file `go`. */
async function startService(network: Network, newline?: string): Promise<Child> {
  await network.host(2).serf('agent').printed('Serf agent running')
  const code = `
    import { writeFileSync } from 'node:fs'
    writeFileSync('program.pid', String(process.pid))
    ${gracefulShutdownUntilGo()}`
  const script = await start(network, ['node', network.host(1).write('my service.mjs', code)], newline)
  await listedAs(network, 'alive', { role: 'web', port: '8080' })
  return script
}

/** Waits until the second host lists the first one like this. */
const listedAs = (network: Network, status: string, tags: unknown = expect.anything()): Promise<void> =>
  eventually(async () => {
    const member = (await serfMembers(network.host(2))).find(({ name }) => name === network.host(1).name)
    expect([member?.status, member?.tags]).toEqual([status, tags])
  })

const crash = (host: Host, which: 'agent' | 'program') =>
  host.run(['sh', '-c', `kill -KILL $(cat ${which}.pid)`]).succeeded()

// `ended` waits until the script's output is closed, so the agent and the program have ended by then too.

it.concurrent.each([
  ['LF', '\n'],
  ['CRLF', '\r\n'],
])('start.sh with %s removes the tags at SIGTERM, and only then leaves', async (_, newline) => {
  await using network = await Network.start(2)
  const script = await startService(network, newline)
  script.signal('SIGTERM')
  await listedAs(network, 'alive', {})

  script.signal('SIGTERM') // A second signal must not cut the pause short.
  const request = `console.log((await fetch('http://${network.host(1).address}:8080/')).status)`
  expect(await network.host(2).node(request).succeeded()).toEqual(['200'])
  expect(script.stdout).not.toContain('Caught signal')

  network.host(1).write('go', '')
  expect(await script.ended()).toBe(0)
  expect(script.stdout).toContain('Caught signal: interrupt')
  await listedAs(network, 'left', {})
})

it.concurrent('start.sh ends the program if the agent crashes, and exits with 1', async () => {
  await using network = await Network.start(2)
  const script = await startService(network)
  network.host(1).write('go', '')
  await crash(network.host(1), 'agent')
  expect(await script.ended()).toBe(1)
})

it.concurrent('start.sh makes the agent leave if the program crashes', async () => {
  await using network = await Network.start(2)
  const script = await startService(network)
  await crash(network.host(1), 'program')
  expect(await script.ended()).toBe(137)
  await listedAs(network, 'left')
})

const AFTER_CONNECTING = `require('serfx').createClient({ waitOnFirstConnect: true }).membership()
  .subscribe(() => process.exit(3))`

it.concurrent.each([
  ['a program that succeeds at once', ['true'], 0],
  ['a program that fails after it has connected', ['node', '-e', AFTER_CONNECTING], 3],
  ['a command that does not exist', ['nodee'], 127],
])('start.sh ends with the status of %s', async (_, command, status) => {
  await using network = await Network.start(1)
  const script = await start(network, command)
  expect(await script.ended()).toBe(status)
})
