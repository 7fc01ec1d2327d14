import { firstValueFrom } from 'rxjs'
import { TestAgent } from 'serfx/testing'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { freePort } from '../support/agents/free-port'
import { opened } from '../support/agents/opened'
import { listening } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'

async function join(agent: Pick<Agent, 'host' | 'port'>, other: { gossip: string }): Promise<void> {
  using connection = await opened(agent)
  await valueOf(connection.join(other.gossip))
}

const statusAt = (agent: TestAgent, name: string) =>
  agent.members.find((member) => member.name === name)?.status

describe.each(agentKinds)('a $kind that has restarted alone', ({ startCluster }) => {
  it('keeps its new tags when a peer joins it, and the peer gets an event for them', async () => {
    const [peer, old] = await startCluster({ name: 'peer' }, { name: 'web', tags: { version: '1' } })
    const web = await old.restarted()
    try {
      using atWeb = await opened(web)
      using atPeer = await opened(peer)
      // A real peer that has already seen it fail reports a join.
      using events = await listening(atPeer, atPeer.stream(['member-update', 'member-join']))
      await valueOf(atWeb.tags({ version: '2' }))
      await valueOf(atPeer.join(web.gossip))
      expect(await valueOf(atWeb.membersFiltered({ name: 'web' }))).toMatchObject([
        { tags: { version: '2' } },
      ])
      await events.find('the new tags', ({ members }) => members.some(({ tags }) => tags['version'] === '2'))
    } finally {
      await stopAll(peer, web)
    }
  })
})

it('test agents keep their keys and events when they join one that has restarted alone', async () => {
  const [encryptKey, secondKey] = ['a', 'b'].map((letter) => btoa(letter.repeat(16))) as [string, string]
  await using seed = await TestAgent.start({ name: 'seed', encryptKey, port: await freePort() })
  await using web = await TestAgent.start({ name: 'web', encryptKey })
  await using late = await TestAgent.start({ name: 'late', encryptKey })
  using atWeb = await opened(web)
  using atLate = await opened(late)
  const replayed: string[] = []
  late.onUserEvent('deploy', ({ text }) => void replayed.push(text))
  await join(web, seed)
  web.userEvent('deploy', 'v1')
  await seed.restart({ alone: true })
  await valueOf(atWeb.installKey(secondKey))
  await join(web, seed)
  await valueOf(atLate.join(web.gossip, { replay: true }))
  expect(Object.keys((await valueOf(atWeb.listKeys())).keys)).toEqual([encryptKey, secondKey])
  expect(replayed).toEqual(['v1'])
})

describe('test agents', () => {
  let web: TestAgent, seed: TestAgent, spare: TestAgent
  beforeEach(async () => {
    jest.useFakeTimers()
    web = await TestAgent.start({ name: 'web', port: await freePort() })
    seed = await TestAgent.start({ name: 'seed', port: await freePort(), members: [{ name: 'db-1' }] })
    spare = await TestAgent.start({ name: 'spare' })
    await join(web, seed)
  })
  afterEach(async () => {
    await Promise.all([web.stop(), seed.stop(), spare.stop()])
    jest.useRealTimers()
  })

  it('follow the test again once a peer has joined the one that restarted alone', async () => {
    await seed.restart({ alone: true })
    await join(web, seed)
    seed.fail('db-1')
    expect([statusAt(seed, 'db-1'), statusAt(web, 'db-1')]).toEqual(['failed', 'failed'])
  })

  it('take back one that restarted alone, also if their cluster has joined another since', async () => {
    await seed.restart({ alone: true })
    await join(web, spare)
    seed.rejoin()
    expect(seed.members.map(({ name }) => name).sort()).toEqual(['db-1', 'seed', 'spare', 'web'])
  })

  it.each<[string, () => Promise<unknown>]>([
    ['they join another cluster meanwhile', () => seed.stop().then(() => join(web, spare))],
    ['they restart meanwhile', () => seed.stop().then(() => web.restart())],
    [
      'it had restarted alone',
      async () => {
        await seed.restart({ alone: true })
        jest.advanceTimersByTime(5_000)
        await seed.stop()
      },
    ],
    [
      'it had restarted alone, and has left',
      async () => {
        await seed.restart({ alone: true })
        jest.advanceTimersByTime(5_000)
        using connection = await opened(seed)
        const arrived = firstValueFrom(seed.requests$)
        const left = valueOf(connection.leave())
        await arrived
        jest.advanceTimersByTime(100) // This is how long a test agent takes to leave.
        await left
      },
    ],
  ])('mark a stopped one as failed after a second, also if %s', async (_what, stop) => {
    await stop()
    jest.advanceTimersByTime(900)
    expect(statusAt(web, 'seed')).toBe('alive')
    jest.advanceTimersByTime(100)
    expect(statusAt(web, 'seed')).toBe('failed')
  })

  it.each<[string, () => Promise<unknown>]>([
    ['they still list it as alive', () => seed.stop()],
    ['they have restarted alone since', () => seed.stop().then(() => web.restart({ alone: true }))],
    ['they had restarted alone before', () => web.restart({ alone: true }).then(() => seed.stop())],
  ])('cannot join a stopped one, although %s', async (_what, stop) => {
    await stop()
    const before = web.members
    await expect(join(web, seed)).rejects.toThrow('connection refused')
    expect(web.members).toEqual(before)
    await seed.restart()
    await join(web, seed)
    expect(statusAt(web, 'seed')).toBe('alive')
  })

  it('only mark one as failed with `fail`, and it keeps running', async () => {
    using connection = await opened(seed)
    web.fail('seed')
    jest.advanceTimersByTime(5_000)
    expect(statusAt(web, 'seed')).toBe('failed')
    expect(await valueOf(connection.stats())).toMatchObject({ agent: { name: 'seed' } })
  })

  it('do not add up two short outages', async () => {
    await seed.restart()
    jest.advanceTimersByTime(800)
    await seed.stop()
    jest.advanceTimersByTime(800)
    expect(statusAt(web, 'seed')).toBe('alive')
  })

  it('need one timer each for a stop, however many have stopped before', async () => {
    await join(spare, seed)
    jest.advanceTimersByTime(5_000)
    await seed.stop()
    await spare.stop()
    expect(jest.getTimerCount()).toBe(2)
  })

  it('need no timer for an agent that is back when it rejoins', async () => {
    await seed.restart({ alone: true })
    jest.advanceTimersByTime(500)
    const before = jest.getTimerCount()
    seed.rejoin()
    jest.advanceTimersByTime(100) // The events of the join are delivered.
    expect(jest.getTimerCount()).toBe(before)
  })

  it('pass on what a handler fires during a replay', async () => {
    const seen: string[] = []
    web.userEvent('deploy')
    web.onUserEvent('done', ({ text }) => void seen.push(text))
    spare.onUserEvent('deploy', () => spare.userEvent('done', 'by spare'))
    using connection = await opened(spare)
    await valueOf(connection.join(web.gossip, { replay: true }))
    expect(seen).toEqual(['by spare'])
  })

  it('replay the latest 512 events', async () => {
    const seen: string[] = []
    const sent = Array.from({ length: 600 }, (_, index) => `v${index}`)
    for (const version of sent) web.userEvent('deploy', version)
    spare.onUserEvent('deploy', ({ text }) => void seen.push(text))
    using connection = await opened(spare)
    await valueOf(connection.join(web.gossip, { replay: true }))
    expect(seen).toEqual(sent.slice(-512))
  })

  it('keep a failed one alive that the test has brought back, also when they restart', async () => {
    await seed.stop()
    web.fail('seed')
    web.join({ name: 'seed' })
    await web.restart()
    jest.advanceTimersByTime(5_000)
    expect(statusAt(web, 'seed')).toBe('alive')
  })

  it.each(['joins them', 'is joined'])(
    'accept a successor with the same name and port that %s',
    async (way) => {
      await seed.stop()
      seed = await TestAgent.start({ name: 'seed', port: seed.port, tags: { version: '2' } })
      seed.onQuery('who', () => 'the successor')
      await (way === 'joins them' ? join(seed, web) : join(web, seed))
      jest.advanceTimersByTime(5_000)
      expect(web.members).toContainEqual(
        expect.objectContaining({ name: 'seed', status: 'alive', tags: { version: '2' } }),
      )
      using connection = await opened(web)
      expect(
        await valueOf(connection.query('who', '', { filterNodes: ['seed'], until: 'everyone' })),
      ).toMatchObject({
        text: 'the successor',
      })
    },
  )
})
