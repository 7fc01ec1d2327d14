import { observe } from '../support/observe/recording'
import type { FakeAgent } from '../support/peers/fake-agent'
import { virtualClient } from '../support/peers/virtual-client'
import { settle } from '../support/time/settle'
import { userEvent } from '../support/wire/wire-records'

/** These connections of the agent get no answer any more; new ones do. Default: all that are open. */
function forget(agent: FakeAgent, forgotten = [...agent.open]) {
  const { answer } = agent
  agent.answer = (request) => (forgotten.includes(request.connection) ? undefined : answer(request))
}

describe('heartbeat', () => {
  it('sends nothing while events arrive, and a cheap command after silence', async () => {
    const { client, agent, clock } = virtualClient({ heartbeat: 1_000 })
    await clock.pass(60_000)
    observe(client.stream())
    await clock.pass(900)
    agent.emit(userEvent('n'))
    await clock.pass(999)
    expect(agent.asked('get-coordinate')).toHaveLength(0)
    await clock.pass(1)
    expect(agent.asked('get-coordinate')).toHaveLength(1)
    await clock.pass(10_000)
    expect(agent.dials).toBe(1)
  })

  it('replaces a silent connection after two intervals', async () => {
    const { client, agent, clock, status } = virtualClient({ heartbeat: 1_000 })
    const stream = observe(client.stream())
    agent.silent.add('event')
    const event = observe(client.event('x'))
    await settle()
    forget(agent)
    await clock.pass(1_999)
    expect(status.values.at(-1)).toBe('ready')
    await clock.pass(2)
    expect(status.values.at(-1)).toBe('reconnecting')
    expect(event.error).toMatchObject({
      code: 'CONNECTION_LOST',
      cause: { message: expect.stringContaining('has sent nothing for') },
    })
    await clock.pass(100)
    expect(status.values.at(-1)).toBe('ready')
    expect(agent.asked('stream')).toHaveLength(2)
    expect(stream.error).toBeUndefined()
  })

  it('also replaces the silent connection of a monitor', async () => {
    const { client, agent, clock, status } = virtualClient({ heartbeat: 1_000 })
    const log = observe(client.monitor())
    await settle()
    forget(
      agent,
      agent.asked('monitor').map(({ connection }) => connection),
    )
    await clock.pass(4_000)
    expect(agent.asked('monitor')).toHaveLength(2)
    expect(log.ended).toBe(false)
    expect(status.values.at(-1)).toBe('ready')
  })

  it.each([600, 1_200, 3_000])(
    'keeps a healthy connection beside synchronous steps of %d ms',
    async (step) => {
      const { client, agent, clock, status } = virtualClient({ heartbeat: 1_000 })
      observe(client.stream())
      await settle()
      for (let done = 0; done < 20; done++) await clock.step(step)
      expect(status.values).toEqual(['idle', 'connecting', 'ready'])
      expect(agent.asked('get-coordinate').length).toBeGreaterThan(5)
    },
  )

  it('notices a frozen agent after two intervals, also beside synchronous steps', async () => {
    const { client, agent, clock, status } = virtualClient({ heartbeat: 1_000 })
    observe(client.stream())
    await settle()
    forget(agent)
    for (let done = 0; done < 3; done++) await clock.step(500)
    expect(status.values.at(-1)).toBe('ready')
    await clock.step(500)
    expect(status.values.at(-1)).toBe('reconnecting')
  })

  // A command that is written to a dead socket cannot be sent again, so after a block it waits for one more read.
  it('writes the ping without the commands that wait', async () => {
    const { client, agent, clock } = virtualClient({ heartbeat: 1_000 })
    observe(client.stream())
    await settle()
    const before = agent.commands.length
    observe(client.event('restarted'))
    await clock.step(1_000)
    expect(agent.commands.slice(before)).toEqual(['get-coordinate'])
    await settle()
    expect(agent.commands.slice(before)).toEqual(['get-coordinate', 'event'])
  })

  it('ends with the connection', async () => {
    const { client, agent, clock } = virtualClient({ heartbeat: 1_000 })
    observe(client.members())
    await clock.pass(5_000)
    expect(agent.asked('get-coordinate').length).toBeGreaterThan(2)
    client.close()
    await settle()
    expect(clock.due()).toEqual([])
  })
})

describe('without the option heartbeat, a silent connection', () => {
  it('is replaced when a command waits', async () => {
    const { client, agent, clock, status, gaps } = virtualClient()
    const stream = observe(client.stream())
    await settle()
    forget(agent)
    await clock.pass(60_000)
    expect(agent.asked('get-coordinate')).toEqual([]) // The system watches it.
    observe(client.event('x'))
    await clock.pass(15_000)
    expect(status.values.slice(2)).toEqual(['ready', 'reconnecting', 'ready'])
    expect(stream.error).toBeUndefined()
    expect(gaps.values).toMatchObject([{ reason: 'reconnected' }])
  })

  it('is kept when the agent answers in time', async () => {
    const { client, agent, clock, status } = virtualClient({ timeout: 60_000 })
    observe(client.stream())
    await settle()
    agent.silent.add('event')
    const event = observe(client.event('x'))
    await clock.pass(9_000)
    for (const late of agent.asked('event')) late.connection.reply(late.seq)
    await clock.pass(60_000)
    expect(event.completed).toBe(true)
    expect(status.values).toEqual(['idle', 'connecting', 'ready'])
  })
})
