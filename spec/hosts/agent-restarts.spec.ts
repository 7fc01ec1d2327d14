import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { allAlive, startAgent, startCluster, stopAgent } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { runFromManual } from '../support/hosts/manual'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** The arguments of the page's `serf join`. Its addresses are those of the fourth and fifth host. */
function joinFromManual(): string[] {
  const page = readFileSync(join(__dirname, '../../docs/production.md'), 'utf8')
  const [, words] = /`serf\s+(join\s[^`]+)`/.exec(page) ?? []
  if (words === undefined) throw new Error('production.md has no `serf join` with addresses')
  return words.split(/\s+/)
}

/** The status and the output of `failed.mjs` on each host. */
const check = (hosts: readonly Host[]): Promise<string[]> =>
  Promise.all(
    hosts.map(async (host) => {
      const program = runFromManual(host, 'failed.mjs', [String(hosts.length)])
      return `${await program.ended()} ${program.stdout.trim()}`
    }),
  )

// `startAgent` puts the first two hosts into `retry_join`.

it.concurrent('the cluster stays whole if the agents in retry_join restart in turn', async () => {
  await using network = await startCluster(4)
  for (const host of network.hosts.slice(0, 2)) {
    const others = network.hosts.filter((other) => other !== host)
    await stopAgent(host, others)
    await startAgent(network, host)
    await allAlive(network.hosts)
  }
  await eventually(async () => expect(await check(network.hosts)).toEqual(Array(4).fill('0 OK: 4 alive')))
})

it.concurrent("the manual's serf join mends the split after all agents in retry_join were down", async () => {
  await using network = await startCluster(5)
  const [listed, others] = [network.hosts.slice(0, 2), network.hosts.slice(2)]
  for (const host of listed) await stopAgent(host, others)
  for (const host of listed) await startAgent(network, host)
  await allAlive(listed)
  expect(await check(network.hosts)).toEqual(
    [2, 2, 3, 3, 3].map((alive) => `2 CRITICAL: only ${alive} of 5 alive`),
  )

  for (const host of listed) {
    const lines = await host.serf(...joinFromManual()).succeeded()
    expect(lines).toEqual(['Successfully joined cluster by contacting 2 nodes.'])
  }
  await allAlive(network.hosts)
  await eventually(async () => expect(await check(network.hosts)).toEqual(Array(5).fill('0 OK: 5 alive')))
})
