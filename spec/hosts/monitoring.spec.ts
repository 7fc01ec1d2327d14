import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  agentOf,
  allAlive,
  killAgent,
  startAgent,
  startAgentAlone,
  startCluster,
  untilFailed,
} from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Family, Host } from '../support/hosts/host'
import { fromManual, replaced, runFromManual, withPathsOf } from '../support/hosts/manual'
import { needs } from '../support/run/needs'
import { pages } from '../support/run/snippets'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

const root = join(__dirname, '../..')
const SIZE = 3

/** The manual's alerts on `serf_members`. It writes them for five members. */
const RULES = pages(root).flatMap((page) => [
  ...readFileSync(join(root, page), 'utf8').matchAll(/`(serf_members\{status="(\w+)"\}) ([<>]) (\d)`/g),
])

const SCRAPE = `
  const response = await fetch('http://127.0.0.1:8080/')
  console.log(response.ok ? await response.text() : 'down')`

/** The alerts that Prometheus would raise for this host's metrics. */
async function alerts(host: Host): Promise<string[]> {
  const lines = await host.node(SCRAPE).succeeded()
  if (lines[0] === 'down') return ['up']
  return RULES.filter(([, series, , comparison, number]) => {
    const value = Number(lines.find((line) => line.startsWith(`${series} `))?.split(' ')[1])
    const limit = number === '5' ? SIZE : Number(number)
    return comparison === '<' ? value < limit : value > limit
  }).map(([, , status = '']) => status)
}

const expectAlerts = (host: Host, expected: string[]): Promise<void> =>
  eventually(async () => expect(await alerts(host)).toEqual(expected))

/** The status of the check for Nagios, and all that it prints. */
async function check(host: Host, args = [String(SIZE)], env = {}) {
  const program = runFromManual(host, 'failed.mjs', args, { env })
  return [await program.ended(), program.stdout + program.stderr]
}

const critical = (reason: string): unknown[] => [
  2,
  expect.stringMatching(new RegExp(`^CRITICAL: .*${reason}.*\n$`)),
]

it.concurrent('a dead node is reported, also after a restart has made the agent forget it', async () => {
  await using network = await startCluster(SIZE)
  const [here, other, dead] = [network.host(1), network.host(2), network.host(3)]
  here.node(fromManual('metrics.mjs'))
  await dead.powerOff()
  await untilFailed(dead, here, other)
  const alert = here.node(replaced(fromManual('alert.mjs'), '60_000', '100'))
  expect(await check(here)).toEqual([2, `CRITICAL: 1 failed: ${dead.name}\n`])
  await alert.printed(`${dead.name} has been down`)
  await expectAlerts(here, ['alive', 'failed'])

  await killAgent(here)
  await startAgent(network, here)
  await allAlive([here, other])
  expect(await check(here)).toEqual(critical('only 2 of 3'))
  await expectAlerts(here, ['alive'])
})

it.concurrent('the alert fires even if the clock is set back meanwhile', async () => {
  await using network = await startCluster(2)
  const [here, dead] = [network.host(1), network.host(2)]
  await dead.powerOff()
  await untilFailed(dead, here)
  const hourBackAtEachReading = 'let time = Date.now(); Date.now = () => (time -= 3_600_000)\n'
  const alert = here.node(hourBackAtEachReading + replaced(fromManual('alert.mjs'), '60_000', '100'))
  await alert.printed(`${dead.name} has been down`)
})

it.concurrent('an agent that is down or alone is reported', async () => {
  await using network = await startCluster(SIZE)
  const here = network.host(1)
  await killAgent(here)
  here.node(fromManual('metrics.mjs'))
  expect(await check(here)).toEqual(critical('127.0.0.1:7373'))
  await expectAlerts(here, ['up'])

  await startAgentAlone(network, here)
  expect(await check(here)).toEqual(critical('only 1 of 3'))
  await expectAlerts(here, ['alive'])
})

it.concurrent('a healthy cluster is OK, until an agent is stopped', async () => {
  await using network = await startCluster(SIZE)
  const [here, stopped] = [network.host(1), network.host(3)]
  here.node(fromManual('metrics.mjs'))
  expect(await check(here)).toEqual([0, expect.stringMatching(/^OK: .*\n$/)])
  expect(await check(here, ['3'], { SERF_RPC_AUTH: 'wrong' })).toEqual(critical('token'))
  expect(await check(here, [])).toEqual(critical('pass the number'))
  await expectAlerts(here, [])

  agentOf(stopped).signal('SIGTERM')
  await agentOf(here).printed(`EventMemberLeave: ${stopped.name}`)
  expect(await check(here)).toEqual(critical('only 2 of 3'))
  await expectAlerts(here, ['alive'])
})

it.concurrent.each<Family>([4, 6])(
  'the file for Prometheus keeps a failed member until its address is reused, and drops one that has left, with IPv%i',
  async (family) => {
    await using network = await startCluster(3, { family })
    const [here, failing, leaving] = [network.host(1), network.host(2), network.host(3)]
    const file = '/etc/prometheus/serf.json'
    here.write(file, '[]')
    here.node(withPathsOf(here, fromManual('prometheus-targets.mjs')))
    const expectTargets = (hosts: Pick<Host, 'name' | 'urlHost'>[]) =>
      eventually(() => {
        const groups = hosts.map(({ name, urlHost }) => ({
          targets: [`${urlHost}:9100`],
          labels: { node: name, role: 'web' },
        }))
        expect(new Set(JSON.parse(here.read(file)) as object[])).toEqual(new Set(groups))
      })
    await expectTargets(network.hosts)

    const follow = here.node(fromManual('follow.mjs'))
    await failing.powerOff()
    await follow.printed(`${failing.name} failed`)
    await leaving.serf('leave').ended()
    await expectTargets([here, failing])

    await failing.powerOn()
    await startAgent(network, failing, { node_name: 'successor' })
    await expectTargets([here, { name: 'successor', urlHost: failing.urlHost }])
  },
)
