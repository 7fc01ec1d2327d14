import type { EventType, MemberStatus } from '../state'
import type { Cluster } from './cluster'

const STATUSES: readonly MemberStatus[] = ['none', 'alive', 'leaving', 'left', 'failed']
const EVENTS: readonly EventType[] = [
  'member-join',
  'member-leave',
  'member-failed',
  'member-update',
  'member-reap',
  'user',
  'query',
]

type Labels = Readonly<Record<string, string>>
type Metric = readonly [
  name: string,
  help: string,
  samples: readonly (readonly [value: number, labels?: Labels])[],
]

/**
 * The cluster for Prometheus, which takes every sample for a current one. So while no agent answers, there are no
 * samples about the cluster. Members that the agent no longer lists have series of their own.
 * Source: https://prometheus.io/docs/instrumenting/exposition_formats/
 */
export function metrics(cluster: Cluster): string {
  const { state, eventTotals } = cluster
  const ready = state.connection.status === 'ready'
  const all: Metric[] = [
    ['serf_agent_ready', 'Whether the agent answers.', [[ready ? 1 : 0]]],
    ...(ready ? ofCluster(cluster) : []),
    [
      'serf_events_total',
      'Events since the dashboard started, by type. A member event counts once for each member.',
      EVENTS.map((type) => [eventTotals.get(type) ?? 0, { type }]),
    ],
    ['serf_stream_gaps_total', 'Places where events may have been lost.', [[eventTotals.get('gap') ?? 0]]],
  ]
  return all.map(textOf).join('')
}

function ofCluster({ state: { members: all, health } }: Cluster): Metric[] {
  const members = all.filter(({ status }) => status !== 'unknown')
  const unknown = all.filter(({ status }) => status === 'unknown')
  const count = (status: MemberStatus) => members.filter((member) => member.status === status).length
  const { healthScore = 0, eventQueue = 0, intentQueue = 0, queryQueue = 0 } = health ?? {}
  return [
    ['serf_members', 'Members by status.', STATUSES.map((status) => [count(status), { status }])],
    [
      'serf_member_status',
      'The status of each member, as a label; the value is 1.',
      members.map(({ name, status }) => [1, { member: name, status }]),
    ],
    [
      'serf_members_unknown',
      'Members that the agent no longer lists since it restarted.',
      [[unknown.length]],
    ],
    [
      'serf_member_unknown',
      'Each of these members, with its last known status; the value is 1.',
      unknown.map(({ name, lastListed }) => [1, { member: name, last_status: lastListed?.status ?? 'none' }]),
    ],
    [
      'serf_round_trip_seconds',
      'Estimated round trip from the agent to a member.',
      members.flatMap(({ name, roundTrip }) =>
        roundTrip === undefined ? [] : [[roundTrip / 1000, { member: name }] as const],
      ),
    ],
    [
      'serf_queue_depth',
      'Messages that the agent has yet to send on.',
      Object.entries({ event: eventQueue, intent: intentQueue, query: queryQueue }).map(([queue, depth]) => [
        depth,
        { queue },
      ]),
    ],
    ['serf_health_score', 'The health of the agent; 0 is healthy.', [[healthScore]]],
  ]
}

function textOf([name, help, samples]: Metric): string {
  const lines = samples.map(([value, labels = {}]) => {
    const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`)
    return `${name}${pairs.length > 0 ? `{${pairs.join(',')}}` : ''} ${value}\n`
  })
  const type = name.endsWith('_total') ? 'counter' : 'gauge'
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`
}

const escaped = (text: string): string =>
  text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
