import { type Observable, of } from 'rxjs'
import { createClient, type EventFilter, filterMembers, ofQuery, ofUser, type Selector } from 'serfx'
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

const no = (() => Promise.resolve(false)) as never

it.each<[string, Observable<unknown>]>([
  ['filterMembers', of(new Map([['web', memberOf('web')]])).pipe(filterMembers(no))],
  ['ofUser', of(userEvent('wipe')).pipe(ofUser(no))],
  ['ofQuery', of(queryEvent('wipe')).pipe(ofQuery(no))],
])('an async function for %s is an error, and lets nothing pass', (name, selected$) => {
  const { values, error } = observe(selected$)
  expect([values, String(error)]).toEqual([
    [],
    expect.stringContaining(`TypeError: the function of ${name} must not be async`),
  ])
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
