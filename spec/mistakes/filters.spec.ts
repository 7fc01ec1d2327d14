import { type Observable, of, take } from 'rxjs'
import {
  createClient,
  type EventFilter,
  filterMembers,
  type GatherOptions,
  ofQuery,
  ofUser,
  type QueryOptions,
  type Selector,
} from 'serfx'
import { TestAgent } from 'serfx/testing'
import { memberOf } from '../support/agents/member-of'
import { queryEvent, userEvent } from '../support/observe/sample-events'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { recordWarnings } from '../support/observe/warnings'
import { virtualClient } from '../support/peers/virtual-client'

const { client } = virtualClient()

it.each<[string, () => unknown, string]>([
  ['stream', () => client.stream(['user', 'query:db-*']), 'ofQuery(/'],
  ['ofUser', () => ofUser('deploy-*'), 'ofUser(/'],
  ['ofQuery', () => ofQuery('load', '*'), 'ofQuery(/'],
  ['filterMembers', () => filterMembers({ name: 'web-*' }), '{ name: /^web-/ }'],
  ['filterNodes', () => client.query('load', '', { filterNodes: ['web-*'] }), 'filterTags'],
  ['forceLeave', () => client.forceLeave('web-*'), 'for each node'],
])('a * in a name causes one warning: %s', (_, run, advice) => {
  using warnings = recordWarnings()
  run()
  run()
  expect(warnings.messages).toEqual([expect.stringContaining(advice)])
})

it.each<[EventFilter | EventFilter[], string]>([
  ['query:', "write 'query' for all"],
  ['user:', "write 'user' for all"],
  ['user: ', "write 'user' for all"],
  [['member-join', 'query:'], "write 'query' for all"],
])('the filter %j is refused, because an agent would take it for every name', (filter, advice) => {
  expect(() => client.stream(filter)).toThrow(TypeError)
  expect(() => client.stream(filter)).toThrow(advice)
})

describe.each([
  ['a promise', () => Promise.resolve(false), 'must not be async'],
  ['an Observable', () => of(false), 'must not return an Observable'],
  ['a command', () => client.ask('web', 'health'), 'must not return an Observable'],
])('a function that returns %s', (_, test, advice) => {
  const no = test as never
  it.each<[string, Observable<unknown>]>([
    ['filterMembers', of(new Map([['web', memberOf('web')]])).pipe(filterMembers(no))],
    ['ofUser', of(userEvent('wipe')).pipe(ofUser(no))],
    ['ofQuery', of(queryEvent('wipe')).pipe(ofQuery(no))],
  ])('is an error for %s, and lets nothing pass', (name, selected$) => {
    const { values, error } = observe(selected$)
    expect([values, String(error)]).toEqual([
      [],
      expect.stringContaining(`TypeError: the function of ${name} ${advice}`),
    ])
  })
})

describe.each(['query', 'gather', 'queryProgress'] as const)('%s', (method) => {
  const ask = (options: GatherOptions & QueryOptions) => () =>
    (client[method] as (...given: unknown[]) => unknown)('reboot', '', options)

  it.each([
    [{ filterNodes: undefined }, 'filterNodes'],
    [{ filterTags: undefined }, 'filterTags'],
    [{ filterNodes: undefined, filterTags: undefined }, 'filterNodes'],
    [{ filterNodes: undefined, filterTags: {} }, 'filterNodes'],
  ])('refuses %p, which would ask every node', (options, name) => {
    expect(ask(options)).toThrow(TypeError)
    expect(ask(options)).toThrow(`${name} is undefined, so every node would be asked`)
  })

  it.each([
    { filterNodes: undefined, filterTags: { role: 'web' } },
    { filterNodes: ['web-1'], filterTags: undefined },
    { filterNodes: [], filterTags: undefined },
    { filterTags: {} },
    { filterTags: { role: /^$/, zone: /.*/ } },
    { timeout: undefined },
  ])('takes %p', (options) => {
    expect(ask(options)).not.toThrow()
  })

  it.each(['', undefined])('refuses a RegExp that is made of %p', (text) => {
    const run = ask({ filterTags: { role: new RegExp(text as string, 'i') } })
    expect(run).toThrow(TypeError)
    expect(run).toThrow('"role" in filterTags is an empty RegExp')
  })
})

it.each([
  { name: undefined, status: undefined, tags: undefined },
  { name: new RegExp(''), tags: { role: new RegExp('') } },
])('membersFiltered and filterMembers only read, so they take %p for any member', async (filter) => {
  await using agent = await TestAgent.start({
    tags: { role: 'db' },
    members: [{ name: 'web', tags: { role: 'web' } }],
  })
  using own = createClient({ port: agent.port, authKey: '' })
  expect(await valueOf(own.membersFiltered(filter))).toHaveLength(2)
  expect((await valueOf(own.membership().pipe(filterMembers(filter), take(1)))).size).toBe(2)
})

it('a name with a * matches itself', async () => {
  using warnings = recordWarnings()
  await using agent = await TestAgent.start()
  using own = createClient({ port: agent.port, authKey: '' })
  const name = 'renew:*.example.com'
  const handler = jest.fn<undefined, []>()
  agent.onUserEvent(name, handler)
  const events = observe(own.stream(`user:${name}`).pipe(ofUser(name)))
  await valueOf(own.event(name))
  expect(await events.reaches(1)).toMatchObject([{ name }])
  expect(handler).toHaveBeenCalledTimes(1)
  expect(warnings.messages).toContainEqual(expect.stringContaining('onUserEvent compares names exactly'))
})

describe.each<[string, (tags: Record<string, Selector>) => unknown]>([
  ['membersFiltered', (tags) => client.membersFiltered({ tags })],
  ['query', (filterTags) => client.query('load', '', { filterTags })],
  ['gather', (filterTags) => client.gather('load', '', { filterTags })],
  ['queryProgress', (filterTags) => client.queryProgress('load', '', { filterTags })],
])('%s', (_, select) => {
  it.each<[unknown, string]>([
    [undefined, 'is undefined. To select any value, leave the tag out'],
    ['', 'is empty. Leave it out'],
    [['web', ''], 'must not be empty'],
    [['web', undefined], 'must be a string'],
    [8080, 'must be a string, a list of strings or a RegExp, not 8080'],
    [new RegExp('web', 'v'), 'has the flag v or y'],
    [/web/y, 'has the flag v or y'],
  ])('refuses the tag %p', (role, advice) => {
    const run = () => select({ role: role as Selector })
    expect(run).toThrow(TypeError)
    expect(run).toThrow(advice)
  })

  it.each(['^web$', 'web|db', '*', 'web-*', 'web.+', 'webs?', '\\d', '[ab]', 'a{2}', 'Debian 12 (bookworm)'])(
    'refuses the string %j, which looks like a pattern, but takes it in a list',
    (role) => {
      expect(() => select({ role })).toThrow(/For a pattern, write a RegExp.* write a list/)
      expect(() => select({ role: [role] })).not.toThrow()
    },
  )

  it.each(['db-.', '1.4.0+7', 'c++', 'a b/c:d,e=f'])('takes the string %j for a value', (role) => {
    expect(() => select({ role })).not.toThrow()
  })
})

it('filterMembers refuses a tag that is undefined, but no string', () => {
  expect(() => filterMembers({ tags: { role: undefined as never } })).toThrow('is undefined')
  for (const role of ['', '^web$', ['', 'web']]) expect(() => filterMembers({ tags: { role } })).not.toThrow()
})

it.each(['', 'web-.*'])('membersFiltered refuses the name %j', (name) => {
  expect(() => client.membersFiltered({ name })).toThrow(TypeError)
})

it.each(['', 'dead', 'Failed', 'failed,left', 'failed ', 'failed|left', '.*', /alive/])(
  'the status %p is refused',
  (status) => {
    expect(() => client.membersFiltered({ status: status as never })).toThrow(
      /of a list, must be one of .*alive.*failed/,
    )
  },
)
