import { randomBytes } from 'node:crypto'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createClient } from 'serfx'
import { SerfAgent } from '../support/agents/serf-agent'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { virtualClient } from '../support/peers/virtual-client'
import { runFolder } from '../support/run/run-folder'
import { until } from '../support/time/until'

const newKey = () => randomBytes(32).toString('base64')
const REPORT = { Keys: { [newKey()]: 1 }, Messages: {}, NumErr: 0, NumNodes: 1, NumResp: 1 }

describe('after a lost connection, listKeys', () => {
  it('fails if it was under way, but is sent if it was waiting for its turn', async () => {
    const { client, agent, clock } = virtualClient()
    agent.silent.add('list-keys')
    const [sent, waiting] = [observe(client.listKeys()), observe(client.listKeys())]
    await clock.pass(0)
    agent.silent.delete('list-keys')
    agent.answers.set('list-keys', () => ({ body: REPORT }))
    agent.drop()
    await clock.pass(2_000)
    expect(sent.error).toMatchObject({ code: 'CONNECTION_LOST' })
    expect(waiting).toMatchObject({ completed: true, values: [{ keys: REPORT.Keys }] })
    expect(agent.asked('list-keys')).toHaveLength(2)
    client.close()
  })

  it('waits for the next connection if it has not been sent', async () => {
    const { client, agent, clock } = virtualClient()
    agent.answers.set('list-keys', () => ({ body: REPORT }))
    await valueOf(client.members())
    agent.refusing = true
    agent.drop()
    await clock.pass(0)
    const keys = observe(client.listKeys())
    await clock.pass(30_000)
    expect(keys.ended).toBe(false)
    agent.refusing = false
    await clock.pass(10_000)
    expect(keys).toMatchObject({ completed: true, values: [{ keys: REPORT.Keys }] })
    expect(agent.asked('list-keys')).toHaveLength(1)
    client.close()
  })
})

it('with too many keys, listKeys does not go on to the agent at the next address', async () => {
  const config = { keyring_file: join(mkdtempSync(join(runFolder(), 'keys-')), 'keyring.json') }
  writeFileSync(config.keyring_file, JSON.stringify(Array.from({ length: 20 }, newKey)))
  await using first = await SerfAgent.start({ name: 'web-1', config })
  await using second = await SerfAgent.start({ name: 'web-2', config })
  using client = createClient({ addresses: [first, second].map(({ host, port }) => `${host}:${port}`) })
  const crashed = first.exited()

  const keys = observe(client.listKeys())
  await until('listKeys ends', () => keys.ended || !second.alive)

  // Only Serf up to 0.9.7 crashes. Later versions cut the list.
  if (keys.completed) expect(keys.values[0]?.messages).toHaveProperty('web-1')
  else {
    expect(keys.error).toMatchObject({ code: 'CONNECTION_LOST' })
    await crashed
    expect(await valueOf(client.self())).toMatchObject({ name: 'web-2' })
  }
})
