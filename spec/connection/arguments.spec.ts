import type { Observable } from 'rxjs'
import { Connection } from 'serfx'
import { observe } from '../support/observe/recording'
import { FakeAgent } from '../support/peers/fake-agent'
import { Peer } from '../support/peers/peer'
import { settle } from '../support/time/settle'

type Command = (connection: Connection) => Observable<unknown>

/** The request that a command sends, as an agent reads it. */
async function sentBy(command: Command): Promise<{ command: string; body?: unknown }> {
  const peer = new Peer()
  using connection = new Connection(peer.options())
  observe(command(connection))
  await settle()
  expect(peer.requests).toHaveLength(1)
  const [{ command: name, body } = { command: 'none' }] = peer.requests
  return { command: name, body }
}

/** What somebody without a compiler may pass. */
const given = (value: unknown) => value as never

describe('a command is sent with the body that Serf expects', () => {
  const query = {
    Name: 'uptime',
    Payload: null,
    FilterNodes: [],
    FilterTags: {},
    RequestAck: false,
    RelayFactor: 0,
    Timeout: 0,
  }

  it.each<[string, unknown, Command]>([
    ['handshake', { Version: 1 }, (to) => to.handshake()],
    ['auth', { AuthKey: 'secret' }, (to) => to.auth('secret')],
    ['event', { Name: 'deploy', Payload: null, Coalesce: false }, (to) => to.event('deploy')],
    [
      'event',
      { Name: 'deploy', Payload: Buffer.from('é'), Coalesce: true },
      (to) => to.event('deploy', 'é', { coalesce: true }),
    ],
    [
      'event',
      { Name: 'deploy', Payload: Buffer.from('v1'), Coalesce: false },
      (to) => to.event('deploy', 'v1', { coalesce: undefined }),
    ],
    ['force-leave', { Node: 'b', Prune: false }, (to) => to.forceLeave('b')],
    ['force-leave', { Node: 'b', Prune: true }, (to) => to.forceLeave('b', { prune: true })],
    ['join', { Existing: ['10.0.0.1:7946'], Replay: false }, (to) => to.join('10.0.0.1:7946')],
    ['join', { Existing: ['a', 'b'], Replay: true }, (to) => to.join(['a', 'b'], { replay: true })],
    ['join', { Existing: ['a', 'b'], Replay: false }, (to) => to.join('a, b'.split(','))],
    ['join', { Existing: [], Replay: false }, (to) => to.join([])],
    ['members', undefined, (to) => to.members()],
    ['members-filtered', {}, (to) => to.membersFiltered({})],
    [
      'members-filtered',
      {},
      (to) => to.membersFiltered({ name: undefined, status: undefined, tags: undefined }),
    ],
    [
      'members-filtered',
      { Name: '(?:p|2)', Status: 'alive', Tags: { role: '(?s:.*)(?i:web|db)(?s:.*)', dc: 'eu\\.1' } },
      (to) =>
        to.membersFiltered({ name: ['p', '2'], status: 'alive', tags: { role: /web|db/gi, dc: 'eu.1' } }),
    ],
    ['tags', { Tags: { a: '1' }, DeleteTags: ['b'] }, (to) => to.tags({ a: '1' }, ['b'])],
    ['tags', { Tags: {}, DeleteTags: [] }, (to) => to.tags({})],
    ['leave', undefined, (to) => to.leave()],
    ['install-key', { Key: 'k' }, (to) => to.installKey('k')],
    ['use-key', { Key: 'k' }, (to) => to.useKey('k')],
    ['remove-key', { Key: 'k' }, (to) => to.removeKey('k')],
    ['list-keys', undefined, (to) => to.listKeys()],
    ['stats', undefined, (to) => to.stats()],
    ['get-coordinate', { Node: 'a' }, (to) => to.getCoordinate('a')],
    ['monitor', { LogLevel: 'warn' }, (to) => to.monitor('warn')],
    ['query', query, (to) => to.query('uptime')],
    [
      'query',
      {
        Name: 'uptime',
        Payload: Buffer.from('x'),
        FilterNodes: ['a'],
        FilterTags: { role: '^web$' },
        RequestAck: true,
        RelayFactor: 255,
        Timeout: 15_000_000_000n,
      },
      (to) =>
        to.query('uptime', 'x', {
          filterNodes: ['a'],
          filterTags: { role: 'web' },
          requestAck: true,
          relayFactor: 255,
          timeout: 15_000,
        }),
    ],
    // In whole nanoseconds.
    [
      'query',
      { ...query, Timeout: 1_000_001 },
      (to) => to.query('uptime', undefined, { timeout: 1.0000005 }),
    ],
    [
      'query',
      { ...query, Timeout: (2n ** 31n - 1n) * 1_000_000n },
      (to) => to.query('uptime', undefined, { timeout: 2 ** 31 - 1 }),
    ],
  ])('%s %j', async (command, body, run) => {
    expect(await sentBy(run)).toEqual({ command, body })
  })

  it.each([0, 1, 2 ** 32 - 1, 2 ** 32, 0n, 2n ** 32n, 2n ** 64n - 1n])(
    'respond with the id %s, never as a float',
    async (id) => {
      const { body } = await sentBy((connection) => connection.respond(id))
      expect(body).toEqual({ ID: BigInt(id), Payload: null })
    },
  )

  it.each([
    ['*', '*'],
    ['user', 'user'],
    ['member-join', 'member-join'],
    ['user:deploy', 'user:deploy'],
    ['query:a b ü', 'query:a b ü'],
    [['user'], 'user'],
    [['user:deploy', 'query', 'member-failed'], 'user:deploy,query,member-failed'],
  ] as const)('stream with the filter %j', async (filter, Type) => {
    expect(await sentBy((connection) => connection.stream(filter))).toEqual({
      command: 'stream',
      body: { Type },
    })
  })

  it('members-filtered with patterns that select whom a query with the same would ask', async () => {
    const agent = new FakeAgent()
    agent.answers.set('members-filtered', () => ({ body: { Members: [] } }))
    using connection = new Connection(agent.options())
    observe(connection.query('q', '', { filterTags: { role: /e/ }, until: 'everyone' }))
    expect((await agent.sent('members-filtered'))[0]?.body).toMatchObject({
      Tags: { role: '(?s:.*)(?:e)(?s:.*)' },
    })
  })
})

describe('a payload is sent', () => {
  it.each([
    ['bytes', Uint8Array.of(0, 255, 0xc1), Buffer.from([0, 255, 0xc1])],
    ['a part of other bytes', new Uint8Array(Uint8Array.of(1, 2, 3, 4).buffer, 1, 2), Buffer.from([2, 3])],
    ['no text', '', Buffer.alloc(0)],
  ])('as it is: %s', async (_, payload, sent) => {
    expect((await sentBy((connection) => connection.event('a', payload))).body).toMatchObject({
      Payload: sent,
    })
  })

  it('as it was when it was handed in', async () => {
    const scratch = Buffer.from('first')
    const { body } = await sentBy((connection) => {
      const event$ = connection.event('a', scratch)
      scratch.write('other')
      return event$
    })
    expect(body).toMatchObject({ Payload: Buffer.from('first') })
  })
})

describe('a raw request', () => {
  it.each([
    ['query', undefined, {}],
    ['get-coordinate', { Node: 'a' }, { Node: 'a' }],
    ['members', undefined, undefined],
    ['not-yet-known', [1], [1]],
    ['toString', { a: 1 }, { a: 1 }],
    ['__proto__', { a: 1 }, { a: 1 }],
  ])('of %s with the body %j sends %j', async (command, body, sent) => {
    expect(await sentBy((connection) => connection.request(command, body))).toEqual({ command, body: sent })
  })
})

describe('a command refuses at once', () => {
  const connection = new Connection({ authKey: '' })
  it.each<[string, () => unknown, string]>([
    ['an event without a name', () => connection.event(''), 'the name of an event'],
    ...[null, 5, {}, ['a'], new ArrayBuffer(2), new DataView(new ArrayBuffer(2))].map(
      (value): [string, () => unknown, string] => [
        'what is no payload',
        () => connection.event('a', given(value)),
        'a payload',
      ],
    ),
    ['a flag that is text', () => connection.event('a', '', { coalesce: given('false') }), 'coalesce'],
    ['a flag that is a number', () => connection.forceLeave('a', { prune: given(1) }), 'prune'],
    ['another flag that is text', () => connection.join('a', { replay: given('yes') }), 'replay'],
    ['a node without a name', () => connection.forceLeave(''), 'the name of a node'],
    ['an empty address', () => connection.join(''), 'the addresses'],
    ['an address of spaces', () => connection.join(' '), 'an address to join must not be empty'],
    ['the coordinate of no node', () => connection.getCoordinate(''), 'the name of a node'],
    ['a tag without a name', () => connection.tags({}, ['']), 'an entry of'],
    ['tags that are numbers', () => connection.tags({ a: given(1) }), '"a" in the tags to set'],
    ['an empty key', () => connection.useKey(''), 'a key'],
    ['a level that is none', () => connection.monitor(given('')), 'the level of a monitor'],
    ['a name that is a number', () => connection.membersFiltered({ name: given(7) }), 'the name of a filter'],
    ['tags that are text', () => connection.membersFiltered({ tags: given('') }), 'the tags of a filter'],
    ['tags that are null', () => connection.membersFiltered({ tags: given(null) }), 'the tags of a filter'],
    ['a name that is null', () => connection.membersFiltered({ name: given(null) }), 'the name of a filter'],
    [
      'a status that is null',
      () => connection.membersFiltered({ status: given(null) }),
      'the status of a filter',
    ],
    [
      'an option that event does not have',
      () => connection.event('a', '', given({ coalese: true })),
      'there is no "coalese"; valid: coalesce',
    ],
    [
      'an option that forceLeave does not have',
      () => connection.forceLeave('a', given({ prun: 1 })),
      'there is no "prun"',
    ],
    [
      'an option that join does not have',
      () => connection.join('a', given({ reply: 1 })),
      'there is no "reply"; valid: replay',
    ],
    [
      'a filter by role',
      () => connection.membersFiltered(given({ role: 'web' })),
      'there is no "role"; valid: tags, status',
    ],
    ['no filter', () => connection.membersFiltered(given(undefined)), 'must be an object, not undefined'],
    ['an id that is null', () => connection.respond(given(null)), 'null'],
    ['a filter of events with a comma', () => connection.stream('user:a,b'), 'comma'],
    ['a list with such a filter', () => connection.stream(['user:a', 'query:b,c']), 'comma'],
    ['types of events with a comma', () => connection.stream(given('user,query')), 'comma'],
    ...['', [], ['user', ''], [5], null].map((value): [string, () => unknown, string] => [
      'what is no filter of events',
      () => connection.stream(given(value)),
      'filter',
    ]),
    ['a query without a name', () => connection.query(''), 'the name of a query'],
    ['an ack that is text', () => connection.query('a', '', { requestAck: given('yes') }), 'requestAck'],
    ['an empty name of a node', () => connection.query('a', '', { filterNodes: ['', 'a'] }), 'filterNodes'],
    ['one name for a list', () => connection.query('a', '', { filterNodes: given('node') }), 'filterNodes'],
    ['null for nodes', () => connection.query('a', '', { filterNodes: given(null) }), 'filterNodes'],
    ['null for tags', () => connection.query('a', '', { filterTags: given(null) }), 'filterTags'],
    ['null for a relay factor', () => connection.query('a', '', { relayFactor: given(null) }), 'relayFactor'],
    ['a timeout that is text', () => connection.query('a', '', { timeout: given('1000') }), 'not "1000"'],
    [
      'an option that query does not have',
      () => connection.query('a', '', given({ timout: 1 })),
      'the options of query: there is no "timout"; valid: filterNodes',
    ],
    [
      'a raw body that the agent would not read',
      () => connection.request('members', {}),
      'members takes no body',
    ],
    ['null as such a body', () => connection.request('leave', null), 'leave takes no body'],
    ['a raw request without a command', () => connection.request(''), 'a command'],
    [
      'a value that the wire cannot carry',
      () => connection.request('event', { Name: new Date() }),
      '[object Date]',
    ],
  ])('%s', (_, command, message) => {
    expect(command).toThrow(TypeError)
    expect(command).toThrow(message)
  })

  it.each([0.5, NaN, -1, 2n ** 64n])('an id of %s', (id) => {
    expect(() => connection.respond(id)).toThrow(RangeError)
  })

  it.each([0, 0.5, -1, NaN, Infinity, 2 ** 31, 2 ** 63])('a timeout of %s', (timeout) => {
    expect(() => connection.query('q', undefined, { timeout })).toThrow(RangeError)
  })

  it.each([-1, 256, 0.5, NaN])('a relay factor of %s', (relayFactor) => {
    expect(() => connection.query('q', undefined, { relayFactor })).toThrow(RangeError)
  })
})
