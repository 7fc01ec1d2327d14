import { release, type } from 'node:os'
import {
  allAlive,
  killAgent,
  serfMembers,
  startAgent,
  startCluster,
  untilQueriesSent,
} from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromManual, withPathsOf } from '../support/hosts/manual'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** Gives the second host a script of the manual, which answers the query with the same name. */
const withScript = (name: 'upcase' | 'backup') => (host: Host) => {
  if (host.number !== 2) return {}
  const script = host.write(`/opt/handlers/${name}.mjs`, withPathsOf(host, fromManual(`${name}.mjs`)))
  return { event_handlers: [`query:${name}=${script}`] }
}

async function answerOf(asking: Host, node: Host, name: string, payload: string): Promise<string> {
  const program = asking.node(`
    import { createClient } from 'serfx'
    createClient()
      .ask('${node.name}', '${name}', '${payload}', { timeout: 30_000 })
      .subscribe(({ text }) => console.log(text))`)
  return (await program.succeeded()).join('\n')
}

it.concurrent('follow.mjs prints who joins, fails and leaves, as serf members does', async () => {
  await using network = await startCluster(2)
  const [here, failing] = [network.host(1), network.host(2)]
  const follow = here.node(fromManual('follow.mjs'))
  await follow.printed(`${failing.name} alive`)
  const leaving = await network.addHost()
  const agent = await startAgent(network, leaving)
  await follow.printed(`${leaving.name} alive`)
  await allAlive(network.hosts)

  await failing.powerOff()
  await follow.printed(`${failing.name} failed`)
  agent.signal('SIGTERM')
  await follow.printed(`${leaving.name} left`)

  const expected = { [here.name]: 'alive', [failing.name]: 'failed', [leaving.name]: 'left' }
  expect(Object.fromEntries(follow.lines.map((line) => line.split(' ')))).toEqual(expected)
  expect(Object.fromEntries((await serfMembers(here)).map(({ name, status }) => [name, status]))).toEqual(
    expected,
  )
})

it.concurrent(
  'follow.mjs prints that a member is removed if the restarted agent does not find it',
  async () => {
    await using network = await startCluster(2)
    const [here, gone] = [network.host(1), network.host(2)]
    const follow = here.node(fromManual('follow.mjs'))
    await follow.printed(`${gone.name} alive`)

    await killAgent(here)
    await gone.powerOff()
    await startAgent(network, here)
    await eventually(() => {
      const lines = follow.lines.filter((line) => line.startsWith(`${gone.name} `))
      expect(lines).toEqual([`${gone.name} alive`, `${gone.name} removed`])
    })
  },
)

it.concurrent('ask.mjs prints the answers of answer.mjs on the other hosts', async () => {
  await using network = await startCluster(3)
  const answering = network.hosts.slice(1)
  for (const host of answering) host.node(fromManual('answer.mjs'))
  // answer.mjs does not say when it has connected.
  await eventually(async () => {
    const lines = await network.host(1).node(fromManual('ask.mjs')).succeeded()
    expect(lines.sort()).toEqual([
      `${network.host(1).name} has not answered`,
      ...answering.map(({ name }) => `${name} ${type()} ${release()}`),
    ])
  })
})

it.concurrent('a handler script answers a query from another host', async () => {
  await using network = await startCluster(2, { config: withScript('upcase') })
  expect(await answerOf(network.host(1), network.host(2), 'upcase', 'grüß dich')).toBe('GRÜSS DICH')
})

it.concurrent(
  'a job is started, read and stopped from another host, and is lost in a power failure',
  async () => {
    const config = withScript('backup')
    await using network = await startCluster(2, { config })
    const [here, there] = [network.host(1), network.host(2)]
    for (const folder of ['/var/lib/backup', '/var/log']) there.write(`${folder}/.keep`, '')
    const send = (word: string) => answerOf(here, there, 'backup', word)
    const expectState = (state: object) =>
      eventually(async () => expect(JSON.parse(await send('check'))).toMatchObject(state))

    expect(await send('start')).toBe('success')
    await eventually(async () => expect(await send('tail')).toMatch(/^1\n2\b/))
    expect(await send('stop')).toBe('success')
    await expectState({ status: 'finished', signal: 'SIGTERM' })

    expect(await send('restart')).toBe('success')
    await expectState({ status: 'running' })
    await untilQueriesSent(here)
    await there.powerOff()
    await there.powerOn()
    await startAgent(network, there, config(there))
    await allAlive(network.hosts)
    await expectState({ status: 'lost' })
  },
)
