import type { Connection } from 'serfx'
import { type Agent, agentKinds, type AgentOptions, stopAll } from '../support/agents/agents'
import { listening } from '../support/observe/recording'
import { freePort } from '../support/agents/free-port'
import { refusalOf } from '../support/observe/failure'
import { opened } from '../support/agents/opened'
import { until } from '../support/time/until'
import { valueOf, valuesOf } from '../support/observe/values'

const ONE_KEY = 'T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s='
const OTHER_KEY = 'HvY8ubRZMgafUOWvrOadwOckVa1wN3QWAo46FVKbVN8='

describe.each(agentKinds)('join, on $kind', ({ start }) => {
  let agents: Agent[] = []
  let nobody: string

  beforeAll(async () => {
    nobody = `127.0.0.1:${await freePort()}`
    const options: AgentOptions[] = [
      { name: 'joiner' },
      { name: 'first' },
      { name: 'second' },
      { name: 'locked', authKey: 'key', encryptKey: ONE_KEY },
      { name: 'locked, too', encryptKey: ONE_KEY },
      { name: 'locked otherwise', encryptKey: OTHER_KEY },
      { name: 'replayed' },
      { name: 'not replayed' },
    ]
    agents = await Promise.all(options.map((each) => start({ ...each, profile: 'lan' })))
  })
  afterAll(() => stopAll(...agents))

  const called = (name: string): Agent => {
    const agent = agents.find((candidate) => candidate.name === name)
    if (!agent) throw new Error(`no agent is called ${name}`)
    return agent
  }

  const alive = async (connection: Connection) =>
    (await valueOf(connection.members()))
      .filter(({ status }) => status === 'alive')
      .map(({ name }) => name)
      .sort()

  it('emits how many agents were reached, and both sides list each other', async () => {
    using joiner = await opened(called('joiner'))
    using first = await opened(called('first'))
    expect(await valuesOf(joiner.join(called('first').gossip))).toEqual([1])
    expect(await alive(joiner)).toEqual(['first', 'joiner'])
    await until('the other lists both', async () => (await alive(first)).length === 2)
  })

  it('accepts several addresses or none, and succeeds if some can be reached', async () => {
    using second = await opened(called('second'))
    expect(await valuesOf(second.join([]))).toEqual([0])
    expect(await valuesOf(second.join([called('first').gossip, nobody]))).toEqual([1])
    expect(await valuesOf(second.join([called('first').gossip, called('joiner').gossip]))).toEqual([2])
    expect(await alive(second)).toEqual(['first', 'joiner', 'second'])
  })

  it('errors if none can be reached, with the number on body, and the connection goes on', async () => {
    using joiner = await opened(called('joiner'))
    // What is sent right behind finds its own reply: the body of the failed one must not shift it.
    const [refusal, stats] = await Promise.all([
      refusalOf(called('joiner'), joiner.join([nobody, nobody])),
      valueOf(joiner.stats()),
    ])
    expect(refusal).toMatchObject({ code: 'AGENT_ERROR', command: 'join', body: 0 })
    expect(refusal.message).toMatch(/2 errors occurred[^]*([Cc]onnection refused|actively refused)/)
    expect(stats.agent.name).toBe('joiner')
  })

  it('joins agents that encrypt with the same key, and no others', async () => {
    using locked = await opened(called('locked'))
    expect(await valuesOf(locked.join(called('locked, too').gossip))).toEqual([1])
    for (const name of ['joiner', 'locked otherwise']) {
      const refusal = await refusalOf(called('locked'), locked.join(called(name).gossip))
      expect(refusal).toMatchObject({ code: 'AGENT_ERROR', command: 'join', body: 0 })
    }
    expect(await alive(locked)).toEqual(['locked', 'locked, too'])
  })

  it('delivers all old user events only with replay, each on its own', async () => {
    using joiner = await opened(called('joiner'))
    await valueOf(joiner.event('old', 'news'))
    await valueOf(joiner.event('old', 'more news'))
    const hasTold = async (name: string) => {
      using connection = await opened(called(name))
      return (await valueOf(connection.stats())).serf.event_queue === '0'
    }
    await until('nobody passes them on any more', async () =>
      (await Promise.all(['joiner', 'first', 'second'].map(hasTold))).every(Boolean),
    )
    using replayed = await opened(called('replayed'))
    using notReplayed = await opened(called('not replayed'))
    using withReplay = await listening(replayed, replayed.stream('user'))
    using without = await listening(notReplayed, notReplayed.stream('user'))

    expect(await valuesOf(replayed.join(called('joiner').gossip, { replay: true }))).toEqual([1])
    expect(await valuesOf(notReplayed.join(called('joiner').gossip))).toEqual([1])

    await withReplay.find('the newer event', ({ text }) => text === 'more news')
    expect(withReplay.values).toMatchObject([
      { name: 'old', text: 'news', coalesce: false },
      { name: 'old', text: 'more news', coalesce: false },
    ])
    await valueOf(notReplayed.event('new'))
    await without.find('the new event', ({ name }) => name === 'new')
    expect(without.values.map(({ name }) => name)).toEqual(['new'])
  })

  it('refuses addresses that are not strings at the call', async () => {
    using joiner = await opened(called('joiner'))
    for (const addresses of ['', [''], [7946]])
      expect(() => joiner.join(addresses as string[])).toThrow(TypeError)
  })
})
