import { createClient, type EventFilter, filterMembers, ofQuery, ofUser } from 'serfx'
import { TestAgent } from 'serfx/testing'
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

it('a pattern of filterTags that begins with * is refused', () => {
  expect(() => client.queryProgress('load', '', { filterTags: { role: '*' } })).toThrow('write .*')
})

it.each(['dead', 'Failed', 'failed,left', 'failed ', 'dead|down', 'Fail.*'])(
  'the status %j is refused',
  (status) => {
    expect(() => client.membersFiltered({ status })).toThrow(
      /no member can have: write one of .*alive.*failed/,
    )
  },
)

it.each(['', 'failed|dead', '.*', '(?i)ALIVE', '[[:alpha:]]+', '\\pL+', 'le(ft|aving)'])(
  'the status %j can match, and is accepted',
  (status) => expect(() => client.membersFiltered({ status })).not.toThrow(),
)

it('a pattern that is written as for a shell causes a warning', () => {
  using warnings = recordWarnings()
  client.membersFiltered({ name: 'web-.*', tags: { port: '\\d*' } })
  expect(warnings.messages).toEqual([])
  client.membersFiltered({ name: 'web-*' })
  expect(warnings.messages).toEqual([expect.stringContaining('write web.*, not web*')])
})
