import { promisify } from 'node:util'
import { Subject } from 'rxjs'
import { type Client, createClient, type Member, type MembershipOptions, type SerfError } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { KnownMembers, REJOIN_GRACE } from '../../lib/client/members/known-members'
import type { ClientStatus } from '../../lib/client/status'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { memberOf } from '../support/agents/member-of'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { virtualClient } from '../support/peers/virtual-client'
import { ManualClock } from '../support/time/manual-clock'
import { TO_FIND_FAILED, until } from '../support/time/until'

type Condition = (members: ReadonlyMap<string, Member>) => boolean

const addressOf = ({ lookup }: Client, hostname: string): Promise<string> =>
  promisify(lookup)(hostname).then(
    ({ address }) => address,
    (error: unknown) => (error as SerfError).code,
  )

/** A service that follows the members, while its other requests keep using `lookup`. */
async function startService(port: number, hostname: string, options: MembershipOptions) {
  const client = createClient({ port, authKey: '' })
  const seen: { members: ReadonlyMap<string, Member>; found: Promise<string> }[] = []
  client
    .membership(options)
    .subscribe((members) => seen.push({ members, found: addressOf(client, hostname) }))
  await until('the first map', () => seen[0]?.found)
  const requests = setInterval(() => void addressOf(client, hostname), 100)
  return {
    client,
    /** What `lookup` has found in the callback for the first map that meets the condition. */
    async foundWhen(condition: Condition): Promise<string> {
      const first = () => seen.find(({ members }) => condition(members))
      return (await until('the map shows the change', first, TO_FIND_FAILED)).found
    },
    [Symbol.dispose]() {
      clearInterval(requests)
      client.close()
    },
  }
}

const OPTIONS: MembershipOptions[] = [{}, { rejoinGrace: 60_000 }]

describe.each(agentKinds)('lookup in the callback of membership, on a $kind', ({ start, startCluster }) => {
  const agents: Agent[] = []
  afterEach(() => stopAll(...agents.splice(0)))

  it.each(OPTIONS)('finds a member that has just joined, with %j', async (options) => {
    const web = await start({ name: 'web', profile: 'lan' })
    const db = await start({ name: 'db', profile: 'lan' })
    agents.push(web, db)
    using service = await startService(web.port, 'db.node.serf', options)
    await valueOf(service.client.join(db.gossip))
    expect(await service.foundWhen((members) => !members.has('db'))).toBe('ENOTFOUND')
    expect(await service.foundWhen((members) => members.has('db'))).toBe('127.0.0.1')
  })

  it.each(OPTIONS)('follows a role to another member, with %j', async (options) => {
    const [web, db] = await startCluster(
      { name: 'web', tags: { role: 'primary' }, profile: 'lan' },
      { name: 'db', profile: 'lan' },
    )
    agents.push(web, db)
    using service = await startService(web.port, 'primary.role.serf', options)
    await valueOf(service.client.tags({ role: 'replica' }))
    expect(await service.foundWhen((members) => members.get('web')?.tags['role'] === 'replica')).toBe(
      'ENOTFOUND',
    )
    using other = createClient({ port: db.port })
    await valueOf(other.tags({ role: 'primary' }))
    await valueOf(other.join(web.gossip)) // News can get lost in gossip. A join exchanges all that both know.
    expect(await service.foundWhen((members) => members.get('db')?.tags['role'] === 'primary')).toBe(
      '127.0.0.1',
    )
  })

  it.each(OPTIONS)('no longer finds a member that has just failed, with %j', async (options) => {
    const [web, db] = await startCluster({ name: 'web' }, { name: 'db' })
    agents.push(web, db)
    using service = await startService(web.port, 'db.node.serf', options)
    expect(await service.foundWhen((members) => members.get('db')?.status === 'alive')).toBe('127.0.0.1')
    await db.stop()
    expect(await service.foundWhen((members) => members.get('db')?.status === 'failed')).toBe('ENOTFOUND')
  })
})

it.each(OPTIONS)(
  'lookup gives the address of the new primary in the callback of membership(%j)',
  async (options) => {
    const primary = { role: 'primary' }
    await using agent = await TestAgent.start({
      members: [{ name: 'db-1', addr: '10.0.0.1', tags: primary }],
    })
    using service = await startService(agent.port, 'primary.role.serf', options)
    agent.fail('db-1')
    agent.join({ name: 'db-2', addr: '10.0.0.2', tags: primary })
    expect(await service.foundWhen((members) => members.has('db-2'))).toBe('10.0.0.2')
  },
)

describe('lookup beside a membership with other options', () => {
  /** The agent lists one alive member for each letter. No event says when that changes. */
  async function following(names: string, options: MembershipOptions) {
    const { agent, client, clock } = virtualClient()
    const lists = (listed: string) => {
      const Members = Array.from(listed, (Name) => ({ Name, Status: 'alive', Addr: Buffer.of(10, 0, 0, 1) }))
      agent.answers.set('members', () => ({ body: { Members } }))
    }
    /** The letters that `lookup` finds. */
    const found = async () => {
      let letters = ''
      for (const name of 'abc')
        if ((await addressOf(client, `${name}.node.serf`)) !== 'ENOTFOUND') letters += name
      return letters
    }
    /** Lets the time pass, with lookups at least twice a second. */
    const passInUse = async (ms: number) => {
      for (let left = ms; left > 0; left -= 500) {
        await found()
        await clock.pass(Math.min(left, 500))
      }
    }
    lists(names)
    const maps = observe(client.membership(options))
    await passInUse(100)
    return {
      agent,
      client,
      lists,
      found,
      passInUse,
      shown: () => [...(maps.values.at(-1)?.keys() ?? [])].join(''),
    }
  }

  it('uses a list that only that membership has read, and sends no request for it', async () => {
    const { agent, lists, found, passInUse, shown } = await following('ab', { resync: 1_000 })
    lists('ac')
    await passInUse(1_000)
    expect([shown(), await found()]).toEqual(['ac', 'ac'])
    // The first list of the membership and of `lookup`, and one for `resync`.
    expect(agent.asked('members')).toHaveLength(3)
  })

  it.each([
    [0, 'ab'],
    [60_000, 'abc'],
  ])(
    'keeps an unlisted member for 10 s after a reconnect, in spite of a rejoinGrace of %d ms',
    async (rejoinGrace, inMap) => {
      const { agent, lists, found, passInUse, shown } = await following('abc', { rejoinGrace })
      lists('ab')
      agent.drop()
      await passInUse(100 + 9_999) // It reconnects after 100 ms.
      expect([shown(), await found()]).toEqual([inMap, 'abc'])
      await passInUse(1)
      expect([shown(), await found()]).toEqual([inMap, 'ab'])
    },
  )

  it('keeps an unlisted member beyond these 10 s while it waits for the next list, but not after close()', async () => {
    const { agent, client, lists, found, passInUse, shown } = await following('abc', { resync: 0 })
    lists('ab')
    agent.drop()
    await passInUse(100 + 9_999)
    agent.silent.add('members')
    await passInUse(200)
    expect([shown(), await found()]).toEqual(['abc', 'abc'])
    client.close()
    expect(await found()).toBe('ab')
  })

  it.each([0, 60_000])(
    'keeps all members while a restarted agent is alone, in spite of a rejoinGrace of %d ms',
    async (rejoinGrace) => {
      const { agent, lists, found, passInUse, shown } = await following('abc', { rejoinGrace, resync: 1_000 })
      lists('a')
      agent.drop()
      await passInUse(70_000)
      expect([shown(), await found()]).toEqual(['a', 'abc'])
      lists('ab')
      await passInUse(1_000)
      expect([shown(), await found()]).toEqual(['ab', 'ab'])
    },
  )
})

// `lookup` works out all host names again for each new map, which takes milliseconds in a large cluster.
describe('the map of lookup after its 10 s, while a longer rejoinGrace keeps a member', () => {
  const listOf = (names: string) => Array.from(names, (name) => memberOf(name))

  function afterGrace() {
    const clock = new ManualClock()
    const status$ = new Subject<ClientStatus>()
    const known = new KnownMembers(status$, clock)
    /** Takes over a list as that membership does. */
    const read = (listed: Member[]) => {
      known.update(listed)
      return known.publish(60_000)
    }
    /** The agent comes back with these members, and still lists them after the 10 s. */
    const restart = (names: string) => {
      for (const status of ['ready', 'reconnecting', 'ready'] as const) status$.next(status)
      read(listOf(names))
      clock.block(REJOIN_GRACE)
      read(listOf(names))
    }
    known.follow()
    read(listOf('abc'))
    restart('ab')
    return { known, read, restart }
  }

  it('stays the same object, also when the agent lists the same members again', () => {
    const { known, read } = afterGrace()
    const first = known.forLookup()
    expect([...(first?.keys() ?? [])]).toEqual(['a', 'b'])
    expect(known.current(REJOIN_GRACE)).toBe(first)
    expect(read(listOf('ba'))?.size).toBe(3)
    expect(known.forLookup()).toBe(first)
  })

  it.each([
    ['the kept member returns', listOf('abc')],
    ['a member joins', listOf('abd')],
    ['a member is gone', listOf('a')],
    ['the kept member returns while another is gone', listOf('ac')],
    ['a member fails', [memberOf('a'), memberOf('b', { status: 'failed' })]],
  ])('is replaced when %s', (_, listed) => {
    const { known, read } = afterGrace()
    read(listed)
    expect([...(known.forLookup()?.values() ?? [])]).toEqual(listed)
  })

  it('is replaced when another member is unlisted after a second restart', () => {
    const { known, restart } = afterGrace()
    restart('ac')
    expect([...(known.forLookup()?.keys() ?? [])]).toEqual(['a', 'c'])
  })
})
