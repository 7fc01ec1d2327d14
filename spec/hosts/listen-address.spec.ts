import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import { saveExpressService } from '../support/hosts/express'
import type { Host } from '../support/hosts/host'
import { fromManual, replaced } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** Stands in for Fastify, which only scripts/try-web-services.mjs installs. */
const FASTIFY = `
  import { createServer } from 'node:http'
  const Fastify = () => ({ get() {}, addHook() {}, listen: (options) => createServer().listen(options) })`

function saveFastifyService(host: Host): string {
  host.write('package.json', '{ "type": "module" }')
  host.write('serf.js', fromManual('serf.js'))
  return host.write('main.mjs', replaced(fromManual('fastify.mjs'), "import Fastify from 'fastify'", FASTIFY))
}

it.concurrent.each<[string, (host: Host) => string, string[]]>([
  ['the Express service', saveExpressService, ['0.0.0.0:9090', '127.0.0.1:8080']],
  ['the Fastify service', saveFastifyService, ['0.0.0.0:9090', '127.0.0.1:8080']],
  [
    'the health check',
    (host) => host.write('main.mjs', fromManual('metrics.mjs')),
    ['0.0.0.0:9090', '127.0.0.1:8080'],
  ],
  [
    'graceful-shutdown.mjs',
    (host) => host.write('main.mjs', fromManual('graceful-shutdown.mjs')),
    ['*:8080', '*:9090'],
  ],
])('%s uses its defaults if HOST and PORT are empty', async (_, save, expected) => {
  await using network = await Network.start(1)
  const host = network.host(1)
  const command = [process.execPath, save(host)]
  host.run(command, { HOST: '', PORT: '' })
  host.run(command, { HOST: '0.0.0.0', PORT: '9090' })
  const listeners = await eventually(async () => {
    const lines = await host.run(['ss', '-ltnH']).succeeded()
    expect(lines).toHaveLength(2)
    return lines
  })
  expect(listeners.map((line) => line.split(/ +/)[3]).sort()).toEqual(expected)
})
