import { concatMap, from } from 'rxjs'
import { Connection, ConnectionError, type MemberFilter } from 'serfx'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { failureOf, refusalOf } from '../support/observe/failure'
import { opened } from '../support/agents/opened'
import { valueOf, valuesOf } from '../support/observe/values'
import { ready } from '../support/peers/ready'
import { frame } from '../support/wire/pack'

describe.each(agentKinds)('members, on $kind', ({ startCluster }) => {
  let cluster: readonly [Agent, Agent, Agent]
  let connection: Connection

  beforeAll(async () => {
    cluster = await startCluster(
      { name: 'web-1', tags: { role: 'web', zone: 'a' } },
      { name: 'web-2', tags: { role: 'web', zone: 'b' } },
      { name: 'db 3, ünï', tags: {} },
    )
    connection = await opened(cluster[0])
  })
  afterAll(async () => {
    connection.close()
    await stopAll(...cluster)
  })

  const names = (members: { name: string }[]) => members.map(({ name }) => name).sort()

  it('members lists every member with all its fields, and any name as it is', async () => {
    const members = await valueOf(connection.members())
    expect(names(members)).toEqual(['db 3, ünï', 'web-1', 'web-2'])
    expect(members.find(({ name }) => name === 'db 3, ünï')?.tags).toEqual({})
    const second = members.find(({ name }) => name === 'web-2')
    expect(second).toMatchObject({
      addr: '127.0.0.1',
      port: Number(cluster[1].gossip.split(':')[1]),
      tags: { role: 'web', zone: 'b' },
      status: 'alive',
    })
    const versions = [
      'protocolMin',
      'protocolCur',
      'protocolMax',
      'delegateMin',
      'delegateCur',
      'delegateMax',
    ]
    for (const version of versions) expect(second?.[version as 'protocolMin']).toBeGreaterThan(0)
  })

  describe('membersFiltered', () => {
    it('lists each member as members does', async () => {
      const byName = (a: { name: string }, b: { name: string }) => (a.name < b.name ? -1 : 1)
      const all = (await valueOf(connection.members())).sort(byName)
      expect((await valueOf(connection.membersFiltered({}))).sort(byName)).toEqual(all)
    })

    it.each<{ filter: MemberFilter; found: string[] }>([
      { filter: { name: 'db 3, ünï' }, found: ['db 3, ünï'] },
      { filter: { name: 'web-.' }, found: [] },
      { filter: { name: /web-./ }, found: ['web-1', 'web-2'] },
      { filter: { name: 'web' }, found: [] },
      { filter: { name: ['web-1', '2'] }, found: ['web-1'] },
      { filter: { name: ['eb-1', 'web-2'] }, found: ['web-2'] },
      { filter: { name: [] }, found: [] },
      { filter: { name: /^1|DB/i }, found: ['db 3, ünï'] },
      { filter: { status: 'alive' }, found: ['db 3, ünï', 'web-1', 'web-2'] },
      { filter: { status: ['failed', 'left'] }, found: [] },
      { filter: { status: ['failed', 'alive'] }, found: ['db 3, ünï', 'web-1', 'web-2'] },
      { filter: { status: [] }, found: [] },
      { filter: { tags: { role: 'web' } }, found: ['web-1', 'web-2'] },
      { filter: { tags: { role: 'we' } }, found: [] },
      { filter: { tags: { role: ['w', 'b'] } }, found: [] },
      { filter: { tags: { role: [] } }, found: [] },
      { filter: { tags: { role: ['db', 'web'], zone: 'b' } }, found: ['web-2'] },
      { filter: { tags: { role: /^$/ } }, found: ['db 3, ünï'] },
      { filter: { tags: { absent: /.*/ } }, found: ['db 3, ünï', 'web-1', 'web-2'] },
      { filter: { tags: { absent: /.+/ } }, found: [] },
      { filter: { name: /web-./, status: 'alive', tags: { zone: 'a' } }, found: ['web-1'] },
    ])(
      'selects by values, lists and patterns, all at once: $filter finds $found',
      async ({ filter, found }) => {
        expect(names(await valueOf(connection.membersFiltered(filter)))).toEqual(found)
      },
    )

    it.each([
      { name: /(?<!a)b/ },
      { name: /(a)\1/ },
      { name: /\cA/ },
      { name: /[^]/ },
      { tags: { role: /(?=lookahead)/ } },
    ])('errors for the RegExp in %p, after which the agent closes the connection', async (filter) => {
      using other = await opened(cluster[0])

      const [refusal, lost] = await Promise.all([
        refusalOf(cluster[0], other.membersFiltered(filter)),
        failureOf(other.stats()),
      ])

      expect(refusal).toMatchObject({
        code: 'INVALID_FILTER',
        command: 'members-filtered',
        body: undefined,
      })
      expect(refusal.message).toContain('RE2')
      expect(lost).toBeInstanceOf(ConnectionError)
      expect(lost).toMatchObject({ code: 'CONNECTION_LOST', address: `127.0.0.1:${cluster[0].port}` })
      expect(await valueOf(other.closed$)).toMatchObject({ code: 'CONNECTION_LOST' })
      expect(await valueOf(connection.members())).toHaveLength(3)
    })
  })
})

it('members refuses a filter, which is meant for membersFiltered', () => {
  const members = new Connection({ authKey: '' }).members as (...given: unknown[]) => unknown
  for (const filter of [{ status: 'alive' }, { tags: { role: 'web' } }, { name: 'a', status: undefined }]) {
    expect(() => members(filter)).toThrow(/^members takes no arguments.* membersFiltered/)
  }
})

it('members ignores what operators and callbacks pass', async () => {
  const { peer, connection } = await ready()
  peer.answer = ({ seq }) => frame(seq, { Members: [] })
  const passed = [1, 'a', null, undefined, {}, [], { status: 'alive' }]
  const lists$ = from<unknown[]>(passed).pipe(concatMap(connection.members))
  await expect(valuesOf(lists$)).resolves.toEqual(passed.map(() => []))
  const member = { name: 'a', status: 'alive', tags: {}, address: '10.0.0.1', port: 7946 }
  await expect(Promise.resolve(member).then(connection.members).then(valueOf)).resolves.toEqual([])
  connection.close()
})
