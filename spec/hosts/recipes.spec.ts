import { allAlive, startAgent, startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import { fromManual, replaced } from '../support/hosts/manual'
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
  'wait-for-members.mjs ends when the third member is there, or with status 1 when its time is over',
  async () => {
    await using network = await Network.start(3)
    const [here, config] = [network.host(1), { tags: { role: 'db' } }]
    for (const host of network.hosts.slice(0, 2)) await startAgent(network, host, config)
    const waiting = here.node(fromManual('wait-for-members.mjs'))
    const impatient = replaced(fromManual('wait-for-members.mjs'), '120_000', '2_000')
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
