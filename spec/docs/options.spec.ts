import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, createClient, filterMembers, parse, respond } from 'serfx'
import { events } from 'serfx/handler'
import { AsyncJob } from 'serfx/jobs'
import { TestAgent } from 'serfx/testing'

const root = join(__dirname, '../..')
const page = readFileSync(join(root, 'docs/options.md'), 'utf8')

/** The tables of the page: what stands in the heading above each, and the names in its first column. */
const documented = new Map(
  page
    .split(/^### /m)
    .slice(1)
    .map((section) => {
      const [, heading = ''] = /^`([^`]+)`/.exec(section) ?? []
      const firstCells = section.match(/^\| `[^|]+/gm)?.join() ?? ''
      return [heading, firstCells.match(/\w+/g) ?? []]
    }),
)

const client = createClient()

/** What takes the options of each table. */
const takers: Record<string, (options: never, agent: TestAgent) => unknown> = {
  ConnectionOptions: (options) => connect(options),
  ClientOptions: createClient,
  ReconnectOptions: (reconnect) => createClient({ reconnect }),
  'event()': (options) => client.event('x', '', options),
  'forceLeave()': (options) => client.forceLeave('x', options),
  'join()': (options) => client.join('x', options),
  MemberFilter: client.membersFiltered,
  AskOptions: (options) => client.ask('x', 'x', '', options),
  QueryOptions: (options) => client.query('x', '', options),
  QueryEnd: (until) => client.query('x', '', { until }),
  GatherOptions: (options) => client.gather('x', '', options),
  ParseOptions: (options) => parse(({ text }) => text, options),
  ReachabilityOptions: client.reachability,
  MembershipOptions: client.membership,
  KeepTagsOptions: (options) => client.keepTags({}, options),
  'drain()': (options) => client.drain(options),
  NearestOptions: client.nearest,
  RespondOptions: (options) => respond(() => '', options),
  MemberCriteria: (criteria) => filterMembers(criteria),
  EventSources: events,
  AsyncJobOptions: (options) => new AsyncJob(options),
  TestAgentOptions: (options) => TestAgent.start(options),
  'agent.userEvent()': (options, agent) => agent.userEvent('x', '', options),
  'agent.query()': (options, agent) => agent.query('x', '', options),
  RestartOptions: (options, agent) => agent.restart(options),
  'fault.drop()': (options, agent) => agent.faults.next('members').drop('rst', options),
}

test('every options object has a table, and no table is invented', () => {
  const reports = readdirSync(join(root, 'spec/package/api'))
  const api = reports.map((report) => readFileSync(join(root, 'spec/package/api', report), 'utf8')).join('')
  const types = Array.from(
    api.matchAll(/interface (\w+(?:Options|Filter|End|Criteria|Sources))\b/g),
    ([, name]) => name,
  )
  expect(Object.keys(takers)).toEqual(expect.arrayContaining(types))
  expect([...documented.keys()].sort()).toEqual(Object.keys(takers).sort())
})

test.each(Object.entries(takers))('%s: the table has exactly the valid options', async (name, take) => {
  await using agent = await TestAgent.start()
  const refusal = await Promise.resolve()
    .then(() => take({ unknown: 1 } as never, agent))
    .then(String, String)
  const rows = [
    ...(documented.get(name) ?? []),
    ...(name === 'ClientOptions' ? (documented.get('ConnectionOptions') ?? []) : []),
  ]
  expect(/valid: (.*)/.exec(refusal)?.[1]?.split(', ').sort()).toEqual(rows.sort())
})
