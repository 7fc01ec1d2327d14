import { Subject, takeUntil } from 'rxjs'
import { observe } from '../support/observe/recording'
import { virtualClient } from '../support/peers/virtual-client'
import { settle } from '../support/time/settle'

describe('a command with a connection of its own', () => {
  it('does not delay the others, and closes its connection at its end', async () => {
    const { client, agent } = virtualClient()
    agent.silent.add('join')
    const own = [client.join('a'), client.monitor(), client.monitor('warn')].map(observe<unknown>)
    const members = observe(client.members())
    await settle()
    expect(members.completed).toBe(true)
    expect(agent.open).toHaveLength(4)
    for (const each of own) each.unsubscribe()
    await settle()
    expect(agent.open).toHaveLength(1)
  })

  it('tries to connect every second while the shared connection is open', async () => {
    const { agent, client, clock } = virtualClient()
    observe(client.stream('user'))
    await settle()
    agent.refusing = true
    const keys = observe(client.listKeys())
    await clock.pass(2_999)
    expect(agent.dials).toBe(4)
    keys.unsubscribe()
    await clock.pass(1_000)
    expect(agent.dials).toBe(4)
  })

  it('times out in time, and says why it could not connect', async () => {
    const { agent, client, clock } = virtualClient({ timeout: 2_500 })
    observe(client.stream('user'))
    await settle()
    agent.refusing = true
    const keys = observe(client.listKeys())
    await clock.pass(2_501)
    expect(keys.error).toMatchObject({
      code: 'TIMEOUT',
      notSent: true,
      message: expect.stringContaining('within 2500 ms (the option timeout): ECONNREFUSED'),
      cause: { code: 'ECONNREFUSED' },
    })
    client.close()
  })

  it('waits for the previous key command, because an agent mixes up two at once', async () => {
    const { agent, client } = virtualClient()
    agent.silent.add('install-key').add('use-key')
    for (const command$ of [client.installKey('k'), client.useKey('k')]) observe(command$)
    await settle()
    expect(agent.asked('use-key')).toEqual([])
    const [install] = agent.asked('install-key')
    install?.connection.reply(install.seq, {})
    await settle()
    expect(agent.asked('use-key')).toHaveLength(1)
  })

  it('gives join the time for each of many addresses, which the agent tries in turn', async () => {
    const { agent, client, clock } = virtualClient()
    agent.silent.add('join')
    const joining = observe(client.join(Array.from({ length: 20 }, (_, index) => `10.0.0.${index}`)))
    await clock.pass(599_999)
    expect(joining.ended).toBe(false)
    await clock.pass(1)
    expect(joining.error).toMatchObject({ code: 'TIMEOUT' })
  })

  it('is sent again after a loss if it is a monitor, whichever connection was lost', async () => {
    const { client, agent, clock } = virtualClient()
    const monitor = observe(client.monitor('warn'))
    await settle()
    agent.asked('monitor')[0]?.connection.end()
    await clock.pass(1_000)
    agent.drop()
    await clock.pass(2_000)
    const latest = agent.asked('monitor').at(-1)
    expect(agent.asked('monitor')).toHaveLength(3)
    latest?.connection.reply(latest.seq, { Log: 'a line' })
    await settle()
    expect(monitor).toMatchObject({ values: ['a line'], error: undefined })
  })

  it('leaves no connection when it is unsubscribed while it connects', async () => {
    const stop$ = new Subject<void>()
    const { client, agent } = virtualClient({
      socket: () => {
        if (agent.dials > 0) stop$.next()
        return agent.dial()
      },
    })
    // With a reply the connection would be closed in any case.
    agent.silent.add('list-keys')
    observe(client.listKeys().pipe(takeUntil(stop$)))
    await settle()
    expect(agent.dials).toBe(2)
    expect(agent.open).toHaveLength(1)
  })

  it('is not `self`, even if the name of the node looks like a pattern', async () => {
    const { client, agent } = virtualClient()
    agent.answers.set('stats', () => ({ body: { agent: { name: 'web[1].example' } } }))
    agent.answers.set('members-filtered', () => ({ body: { Members: [] } }))
    const self = observe(client.self())
    await settle()
    expect(self.completed).toBe(true)
    expect(agent.asked('members-filtered')).toMatchObject([{ body: { Name: 'web\\[1\\]\\.example' } }])
    expect(agent.dials).toBe(1)
  })
})
