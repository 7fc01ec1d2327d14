import { SPEC_TIMEOUT } from '../support/hosts/eventually'
import { gatherOn, lossyCluster } from '../support/hosts/lossy-gather'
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
