import { Duplex } from 'node:stream'
import { observe } from '../support/observe/recording'
import { virtualClient } from '../support/peers/virtual-client'

/** A socket whose packets a firewall drops: it never stops connecting. */
const firewalled = () =>
  Object.assign(new Duplex({ read: () => undefined, write: () => undefined }), { connecting: true })

describe('a client that cannot reach its agent', () => {
  it('asks about a firewall if connecting takes too long', async () => {
    const { client, clock } = virtualClient({ timeout: 2_000, socket: firewalled })
    const events = observe(client.stream())
    await clock.pass(2_000)
    expect(events.error).toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringMatching(/cannot connect to agent:1 within 2000 ms.*firewall/),
    })
  })

  it('tries the next address even without a timeout', async () => {
    const { client, agent, clock } = virtualClient({
      addresses: ['a:1', 'b:1'],
      timeout: 0,
      socket: ({ host }) => (host === 'a' ? firewalled() : agent.dial()),
    })
    const members = observe(client.members())
    await clock.pass(10_000)
    expect(members).toMatchObject({ values: [[]], completed: true })
  })

  it('does not claim that a command was never sent if the connection was lost after it', async () => {
    const { client, agent, clock } = virtualClient({ timeout: 2_000 })
    agent.silent.add('members')
    const members = observe(client.members())
    await agent.sent('members')
    agent.refusing = true
    agent.drop()
    await clock.pass(2_000)
    expect(members.error).toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringMatching(/no reply, because the connection was lost.*ECONNREFUSED/),
    })
    expect(members.error).not.toHaveProperty('notSent')
    client.close()
  })
})
