import { readdirSync } from 'node:fs'
import { allAlive, type Config, startAgent, startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromManual, replaced, withPathsOf } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

it.concurrent(
  'two agents with the retry_join of the manual find each other if they start during a partition',
  async () => {
    await using network = await Network.start(2)
    await network.cutOff(network.host(2))
    const agents = await Promise.all(
      network.hosts.map((host) => startAgent(network, host, { retry_interval: '2s' })),
    )
    for (const agent of agents) await agent.printed('Join failed')
    await network.heal(network.host(2))
    await expect(allAlive(network.hosts)).resolves.toBeUndefined()
  },
)

it.concurrent(
  'wait-for-members.mjs ends when the third member is there, or with status 1 when its time is over',
  async () => {
    await using network = await Network.start(3)
    const [here, config] = [network.host(1), { tags: { role: 'db' } }]
    for (const host of network.hosts.slice(0, 2)) await startAgent(network, host, config)
    const waiting = here.node(fromManual('wait-for-members.mjs'))
    // The program without an agent must have failed to connect within this time, to know the reason.
    const impatient = replaced(fromManual('wait-for-members.mjs'), '120_000', '10_000')
    const [tooFew, noAgent] = [here.node(impatient), network.host(3).node(impatient)]
    expect([await tooFew.ended(), await noAgent.ended()]).toEqual([1, 1])
    expect(tooFew.stderr).toMatch(/^did not find three databases: .*\n$/)
    expect(noAgent.stderr).toMatch(/^did not find three databases: .*127\.0\.0\.1:7373.*\n$/)
    expect(waiting.status).toBeUndefined()

    await startAgent(network, network.host(3), config)
    const [names = ''] = await waiting.succeeded()
    expect(names.split(' ').sort()).toEqual(network.hosts.map(({ name }) => name))
  },
)

it.concurrent(
  'retry-join.mjs tries until another agent is up, however its own machine is written in the list',
  async () => {
    await using network = await Network.start(2)
    const [here, there] = [network.host(1), network.host(2)]
    here.write('/etc/hosts', `${here.address} web-1\n${there.address} web-2\n`)
    await startAgent(network, here, { retry_join: [] })
    const file = here.write('retry-join.mjs', fromManual('retry-join.mjs'))
    const programs = [
      [here.address, there.address],
      [`${here.address}:7946`, `${there.address}:7946`],
      ['web-1', 'web-2'],
    ].map((seeds) => here.run(['node', file, ...seeds]))
    const withoutOwn = here.run(['node', file, there.address])
    for (const program of programs) await eventually(() => expect(program.stderr).toContain('still alone'))
    await eventually(() => expect(withoutOwn.stderr).toContain('connection refused'))

    await startAgent(network, there, { retry_join: [] })
    for (const program of [...programs, withoutOwn])
      expect([await program.ended(), program.stdout]).toEqual([0, '2 members are alive\n'])
    await allAlive(network.hosts)
  },
)

it.concurrent(
  'web-servers.mjs follows a role that a service sets or removes, and a pruned node',
  async () => {
    const withScript = (host: Host): Config => {
      host.write('/opt/handlers/web-servers.mjs', fromManual('web-servers.mjs'))
      return JSON.parse(withPathsOf(host, fromManual('web-servers.json'))) as Config
    }
    await using network = await startCluster(3, {
      config: (host) => (host.number === 1 ? { ...withScript(host), tags: {} } : {}),
    })
    const [here, changing, pruned] = [network.host(1), network.host(2), network.host(3)]
    const hasFilesOf = (...hosts: Host[]) =>
      eventually(() =>
        expect(readdirSync(`${here.folder}/web-servers`).sort()).toEqual(
          hosts.map(({ name }) => `${name}.txt`),
        ),
      )
    await hasFilesOf(changing, pruned)
    await changing.serf('tags', '-delete', 'role').succeeded()
    await hasFilesOf(pruned)
    changing.node(fromManual('peers.mjs'))
    await hasFilesOf(changing, pruned)
    // Pruned while it is alive, so that there is no `member-failed` before the `member-reap`.
    await here.serf('force-leave', '-prune', pruned.name).succeeded()
    await hasFilesOf(changing)
  },
)

it.concurrent('announce.mjs tells another host who has sent the event', async () => {
  await using network = await startCluster(2)
  const receiver = network.host(2).node(`
    import { take } from 'rxjs'
    import { createClient } from 'serfx'
    const client = createClient()
    client.stream('user:deployed').pipe(take(1)).subscribe((event) => console.log(JSON.parse(event.text).from))
    client.members().subscribe(() => console.log('listening'))`)
  await receiver.printed('listening')
  await network.host(1).node(fromManual('announce.mjs')).succeeded()
  expect(await receiver.succeeded()).toEqual(['listening', network.host(1).name])
})
