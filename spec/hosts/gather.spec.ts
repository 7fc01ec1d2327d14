import { allAlive, startAgent } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import { gatherOn, lossyCluster } from '../support/hosts/lossy-gather'
import { fromManual } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { until } from '../support/time/until'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

it('gather gets every answer with retries on hosts that lose packets, where one query does not', async () => {
  await using network = await lossyCluster(6, 10)
  const once = async () => (await gatherOn(network, { rounds: 1, retries: 0 }))[0]
  await until('a query loses an answer', async () => (await once()) !== 6, SPEC_TIMEOUT)
  expect(await gatherOn(network, { rounds: 3, retries: 10 })).toEqual([6, 6, 6])
  // Beside this payload, only two of the names fit into a query.
  expect(await gatherOn(network, { rounds: 1, retries: 10, payloadBytes: 700 })).toEqual([6])
})

it('migrate.mjs runs on no web server until all three are there', async () => {
  const config = { tags: { role: 'web' }, event_handlers: ['query:migrate=echo migrated'] }
  await using network = await Network.start(3)
  for (const host of network.hosts.slice(0, 2)) await startAgent(network, host, config)
  await allAlive(network.hosts.slice(0, 2))
  const tooEarly = network.host(1).node(fromManual('migrate.mjs'))
  expect([await tooEarly.ended(), tooEarly.stderr]).toEqual([1, expect.stringContaining('TOO_FEW_MEMBERS')])
  expect((await network.host(1).serf('info').succeeded()).join('\n')).toMatch(/query_time = 1$/m)

  await startAgent(network, network.host(3), config)
  await allAlive(network.hosts)
  await eventually(() => network.host(1).node(fromManual('migrate.mjs')).succeeded())
})
