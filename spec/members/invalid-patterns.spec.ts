import type { Observable } from 'rxjs'
import { type Connection, createClient } from 'serfx'
import { SerfAgent } from '../support/agents/serf-agent'
import { observe } from '../support/observe/recording'
import { ready } from '../support/peers/ready'
import { virtualClient } from '../support/peers/virtual-client'
import { settle } from '../support/time/settle'
import { until } from '../support/time/until'

describe('a bad pattern in a filter, with a client', () => {
  it('is the error of its command alone', async () => {
    await using agent = await SerfAgent.start({ tags: { role: 'web' } })
    using client = createClient({ port: agent.port })
    const status = observe(client.status$)
    const stream = observe(client.stream())
    const bad = [
      observe(client.membersFiltered({ name: /(?=a)/ })),
      observe(client.query('q', '', { filterTags: { role: /^(?!db)/ } })),
      observe(client.query('q', '', { until: 'everyone', filterTags: { role: /(a)\1/ } })),
      observe(client.membersFiltered({ name: new RegExp('M\u{10fefc}ller') })), // a name in Latin-1
    ]
    const good = [
      observe(client.membersFiltered({ tags: { role: /w.b|x/ } })),
      observe(client.membersFiltered({ name: new RegExp(`(${agent.name})`) })),
    ]
    await until('all have ended', () => [...bad, ...good].every(({ ended }) => ended))
    for (const { error } of bad)
      expect(error).toMatchObject({ code: 'INVALID_FILTER', command: 'members-filtered' })
    for (const { values } of good) expect(values).toMatchObject([[{ name: agent.name }]])
    expect(stream.error).toBeUndefined()
    expect(status.values).toEqual(['idle', 'connecting', 'ready'])
  })

  it('is not blamed when the agent hung up because it died: the command is sent again', async () => {
    const { client, agent, clock } = virtualClient()
    agent.answers.set('members-filtered', ({ connection }) => (connection.end(), {}))
    const good = observe(client.membersFiltered({ name: /a+/ }))
    await settle()
    agent.answers.set('members-filtered', () => ({ body: { Members: [] } }))
    agent.drop()
    await clock.pass(2_000)
    expect(good).toMatchObject({ values: [[]], completed: true })
  })
})

describe('a bad pattern in a filter, on one connection', () => {
  it('is the error of its command; the others error with the loss of the connection', async () => {
    const { peer, connection } = await ready()
    const stream = observe(connection.stream())
    peer.reply(await peer.seqOf('stream'))
    const bad = observe(connection.membersFiltered({ name: /(?=a)/ }))
    const behind = observe(connection.members())
    const worse = observe(connection.membersFiltered({ name: /(?!a)/ }))
    await peer.sent('members-filtered', 2)
    peer.end()
    await until('all have ended', () => [stream, bad, behind, worse].every(({ error }) => error))
    expect(bad.error).toMatchObject({
      name: 'RpcError',
      code: 'INVALID_FILTER',
      command: 'members-filtered',
      message: expect.stringContaining('peer:7373'),
    })
    for (const { error } of [stream, behind, worse]) {
      expect(error).toMatchObject({ code: 'CONNECTION_LOST' })
    }
  })

  it.each<[string, (connection: Connection) => Observable<unknown>]>([
    ['a query', (connection) => connection.query('q', '', { filterTags: { role: /(?=a)/ } })],
    ['a tag', (connection) => connection.membersFiltered({ tags: { role: /(?=a)/ } })],
    ['a raw request', (connection) => connection.request('members-filtered', { Name: '(' })],
  ])('is found also in %s', async (_, command) => {
    const { peer, connection } = await ready()
    const bad = observe(command(connection))
    await peer.sent('members-filtered')
    peer.end()
    await until('it has ended', () => bad.error)
    expect(bad.error).toMatchObject({ code: 'INVALID_FILTER' })
  })

  it('is not blamed for a reply that is too long', async () => {
    const { peer, connection } = await ready({ maxFrameBytes: 100 })
    const filtered = observe(connection.membersFiltered({ name: /.*/ }))
    peer.reply(await peer.seqOf('members-filtered'), { Members: ['x'.repeat(200)] })
    await until('it has ended', () => filtered.error)
    expect(filtered.error).toMatchObject({ code: 'PROTOCOL_ERROR' })
  })

  it('is not blamed when the agent was working on another command, or when the pattern cannot be bad', async () => {
    for (const name of [/(?=a)/, /node-1/, 'node-1.eu']) {
      const { peer, connection } = await ready()
      const before = String(name).includes('(') ? observe(connection.stats()) : undefined
      const filtered = observe(connection.membersFiltered({ name }))
      await peer.sent('members-filtered')
      peer.end()
      await until('both have ended', () => filtered.error)
      expect(filtered.error).toMatchObject({ code: 'CONNECTION_LOST' })
      if (before) expect(before.error).toMatchObject({ code: 'CONNECTION_LOST' })
    }
  })
})
