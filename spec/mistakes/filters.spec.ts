import { filterMembers, ofQuery, ofUser } from 'serfx'
import { thrown } from '../support/observe/thrown'
import { recordWarnings } from '../support/observe/warnings'
import { virtualClient } from '../support/peers/virtual-client'

const { client } = virtualClient()

it.each<[string, () => unknown, string]>([
  ['user:*', () => client.stream('user:*'), "stream('user')"],
  ['query:db-*', () => client.stream(['user', 'query:db-*']), 'ofQuery(/'],
  ['ofUser', () => ofUser('deploy-*'), 'ofUser(/'],
  ['ofQuery', () => ofQuery('load', '*'), 'ofQuery(/'],
  ['filterMembers', () => filterMembers({ name: 'web-*' }), '{ name: /^web-/ }'],
  ['filterNodes', () => client.query('load', '', { filterNodes: ['web-*'] }), 'filterTags'],
  ['filterTags', () => client.queryProgress('load', '', { filterTags: { role: '*' } }), 'write .*'],
  ['forceLeave', () => client.forceLeave('web-*'), 'for each node'],
])('a wildcard is refused: %s', (_, run, advice) => {
  const error = thrown(run)
  expect(error).toBeInstanceOf(TypeError)
  expect(error).toHaveProperty('message', expect.stringContaining(advice))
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
