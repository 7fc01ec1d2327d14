import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, createClient, filterMembers, parse, respond } from 'serfx'
import { events } from 'serfx/handler'
import { AsyncJob } from 'serfx/jobs'
import { runHandler, TestAgent } from 'serfx/testing'

const root = join(__dirname, '../..')
const page = readFileSync(join(root, 'docs/api.md'), 'utf8')

/** The lists of options: the name in the heading above each, and the names with which its items begin. */
const documented = new Map(
  page.split(/^#+ /m).flatMap((section) => {
    const [, heading = ''] = /^`([^`(]+)/.exec(section) ?? []
    const names = section
      .match(/^\* `[`\w, ]+`:/gm)
      ?.join()
      .match(/\w+/g)
    return names ? [[heading, names] as const] : []
  }),
)

const client = createClient()

/** For each list: what takes its options, and the name of their type if it has one. */
const takers: Record<string, [take: (options: never, agent: TestAgent) => unknown, type?: string]> = {
  connect: [(options) => connect(options), 'ConnectionOptions'],
  createClient: [createClient, 'ClientOptions'],
  reconnect: [(reconnect) => createClient({ reconnect }), 'ReconnectOptions'],
  'client.event': [(options) => client.event('x', '', options)],
  'client.forceLeave': [(options) => client.forceLeave('x', options)],
  'client.join': [(options) => client.join('x', options)],
  'client.membersFiltered': [client.membersFiltered, 'MemberFilter'],
  'client.ask': [(options) => client.ask('x', 'x', '', options), 'AskOptions'],
  'client.query': [(options) => client.query('x', '', options), 'QueryOptions'],
  until: [(until) => client.query('x', '', { until }), 'QueryEnd'],
  'client.gather': [(options) => client.gather('x', '', options), 'GatherOptions'],
  parse: [(options) => parse(({ text }) => text, options), 'ParseOptions'],
  'client.reachability': [client.reachability, 'ReachabilityOptions'],
  'client.membership': [client.membership, 'MembershipOptions'],
  'client.keepTags': [(options) => client.keepTags({}, options), 'KeepTagsOptions'],
  'client.drain': [(options) => client.drain(options)],
  'client.nearest': [client.nearest, 'NearestOptions'],
  respond: [(options) => respond(() => '', options), 'RespondOptions'],
  filterMembers: [(criteria) => filterMembers(criteria), 'MemberCriteria'],
  events: [events, 'EventSources'],
  'new AsyncJob': [(options) => new AsyncJob(options), 'AsyncJobOptions'],
  'TestAgent.start': [(options) => TestAgent.start(options), 'TestAgentOptions'],
  'agent.userEvent': [(options, agent) => agent.userEvent('x', '', options)],
  'agent.query': [(options, agent) => agent.query('x', '', options)],
  'agent.restart': [(options, agent) => agent.restart(options), 'RestartOptions'],
  'fault.drop': [(options, agent) => agent.faults.next('members').drop('rst', options)],
  runHandler: [(settings) => runHandler('true', { type: 'user', name: 'x' }, settings), 'HandlerSettings'],
}

test('every options object has a list, and no list is invented', () => {
  const reports = readdirSync(join(root, 'spec/package/api'))
  const api = reports.map((report) => readFileSync(join(root, 'spec/package/api', report), 'utf8')).join('')
  const types = Array.from(
    api.matchAll(/interface (\w+(?:Options|Filter|End|Criteria|Sources|Settings))\b/g),
    ([, name]) => name,
  )
  expect(Object.values(takers).map(([, type]) => type)).toEqual(expect.arrayContaining(types))
  expect([...documented.keys()].sort()).toEqual(Object.keys(takers).sort())
})

test.each(Object.entries(takers))('%s: the list has exactly the valid options', async (name, [take]) => {
  await using agent = await TestAgent.start()
  const refusal = await Promise.resolve()
    .then(() => take({ unknown: 1 } as never, agent))
    .then(String, String)
  const listed = [
    ...(documented.get(name) ?? []),
    ...(name === 'createClient' ? (documented.get('connect') ?? []) : []),
  ]
  expect(/valid: (.*)/.exec(refusal)?.[1]?.split(', ').sort()).toEqual(listed.sort())
})
