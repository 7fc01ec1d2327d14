import { randomBytes } from 'node:crypto'
import { allAlive, FIRST_KEY, KEYRING, startAgent, startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Family, Host } from '../support/hosts/host'
import { fromManual, replaced, withPathsOf } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'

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
  'the key rotation ends with status 0 if all have the new key, and otherwise with 1',
  async () => {
    await using network = await startCluster(3)
    const newKey = () => randomBytes(32).toString('base64')
    const [second, third] = [newKey(), newKey()]
    const rotate = (OLD_KEY: string, NEW_KEY: string) =>
      network.host(1).node(fromManual('rotate-key.mjs'), { OLD_KEY, NEW_KEY })
    const keysOf = (host: Host) => JSON.parse(host.read(KEYRING)) as string[]

    await rotate(FIRST_KEY, second).succeeded()
    expect(network.hosts.map(keysOf)).toEqual([[second], [second], [second]])

    const refused = rotate(second, Buffer.from('too short').toString('base64'))
    expect(await refused.ended()).toBe(1)
    expect(refused.stderr).toContain('key size must be')

    // The third agent is alive for the others, but the first one does not get its answer.
    await network.host(1).losePackets(100, network.host(3))
    const unanswered = rotate(second, third)
    expect(await unanswered.ended()).toBe(1)
    expect(unanswered.stderr).toContain('2/3 nodes reported success')
    expect(network.hosts.map((host) => keysOf(host)[0])).toEqual([second, second, second])
  },
)

it.concurrent(
  'the check for Nagios prints one line, and is CRITICAL for a failed member, a wrong key and a dead agent',
  async () => {
    await using network = await Network.start(2)
    const [here, there] = [network.host(1), network.host(2)]
    const agent = await startAgent(network, here)
    await startAgent(network, there)
    await allAlive(network.hosts)
    const check = async (env = {}) => {
      const program = here.node(fromManual('failed.mjs'), env)
      return [await program.ended(), program.stdout, program.stderr]
    }
    expect(await check()).toEqual([0, 'OK: no member has failed\n', ''])
    expect(await check({ SERF_RPC_AUTH: 'wrong' })).toEqual([
      2,
      expect.stringMatching(/^CRITICAL: .*token.*\n$/),
      '',
    ])

    await there.powerOff()
    await agent.printed(`EventMemberFailed: ${there.name}`)
    expect(await check()).toEqual([2, `CRITICAL: 1 failed: ${there.name}\n`, ''])

    agent.signal('SIGKILL')
    await agent.ended()
    expect(await check()).toEqual([2, expect.stringMatching(/^CRITICAL: .*127\.0\.0\.1:7373.*\n$/), ''])
  },
)

it.concurrent.each<Family>([4, 6])(
  'the file for Prometheus keeps a failed member, but not one that has left, with IPv%i',
  async (family) => {
    await using network = await startCluster(3, { family })
    const [here, failing, leaving] = [network.host(1), network.host(2), network.host(3)]
    const file = '/etc/prometheus/serf.json'
    here.write(file, '[]')
    here.node(withPathsOf(here, fromManual('prometheus-targets.mjs')))
    const expectTargets = (hosts: Host[]) =>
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
  },
)

it.concurrent(
  'wait-for-members.mjs ends when the third member is there, or with status 1 when its time is over',
  async () => {
    await using network = await Network.start(3)
    const [here, config] = [network.host(1), { tags: { role: 'db' } }]
    for (const host of network.hosts.slice(0, 2)) await startAgent(network, host, config)
    const waiting = here.node(fromManual('wait-for-members.mjs'))
    const impatient = here.node(replaced(fromManual('wait-for-members.mjs'), '120_000', '2_000'))
    expect(await impatient.ended()).toBe(1)
    expect(waiting.status).toBeUndefined()

    await startAgent(network, network.host(3), config)
    const [names = ''] = await waiting.succeeded()
    expect(names.split(' ').sort()).toEqual(network.hosts.map(({ name }) => name))
  },
)

it.concurrent(
  'retry-join.mjs tries until another agent is up, although its own address is in the list',
  async () => {
    await using network = await Network.start(2)
    const [here, there] = [network.host(1), network.host(2)]
    await startAgent(network, here, { retry_join: [] })
    const program = here.run([
      'node',
      here.write('retry-join.mjs', fromManual('retry-join.mjs')),
      here.address,
      there.address,
    ])
    await eventually(() => expect(program.stderr).toContain('connection refused'))

    await startAgent(network, there, { retry_join: [] })
    expect([await program.ended(), program.stdout]).toEqual([0, 'agents reached: 1\n'])
    await allAlive(network.hosts)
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
