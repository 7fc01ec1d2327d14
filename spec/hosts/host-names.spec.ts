import { startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import { fromManual, replaced } from '../support/hosts/manual'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

const service = (name: string): string => `
  import { createServer } from 'node:http'
  createServer((_, response) => response.end('${name}\\n')).listen(8080, () => console.log('listening'))`

/** Each request waits for the one before, so that an HTTP agent that keeps connections would need only one. */
const REPEAT = `
  for (;;) await new Promise((resolve) => send().on('close', () => setTimeout(resolve, 10)))`

it("the manual's program spreads its requests, and sends none to a member that has removed its tag", async () => {
  await using network = await startCluster(3, { config: () => ({ tags: { role: 'api' } }) })
  for (const host of network.hosts) await host.node(service(host.name)).printed('listening')
  const [calling, staying, pausing] = [network.host(1), network.host(2), network.host(3)]
  const program = replaced(fromManual('host-names.mjs'), 'http.get(', 'const send = () => http.get(')
  const caller = calling.node(program + REPEAT)
  const answering = () => new Set(caller.lines.slice(-60))
  await eventually(() => expect(answering()).toEqual(new Set([calling.name, staying.name, pausing.name])))

  await pausing.serf('tags', '-delete', 'role').succeeded()
  await eventually(() => expect(answering()).toEqual(new Set([calling.name, staying.name])))
})
