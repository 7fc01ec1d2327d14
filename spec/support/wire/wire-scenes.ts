import { Packr } from 'msgpackr'
import { Encoded, type Packable } from './pack'

/** Requests to a real agent whose replies are captured. Each scene has its own connection. */
export interface Scene {
  name: string
  /** The agent that gets the requests, one of `AGENTS`. */
  agent: AgentKind
  /** False sends the requests first on the connection. By default a handshake and, with a key, auth come before. */
  greeted?: false
  requests: readonly (readonly [command: string, seq: number | bigint | Encoded, body?: Packable])[]
  /** How many MessagePack objects come back. */
  objects: number
  /** Whether the agent closes the connection afterwards. */
  closes?: true
  /** More requests, sent once `objects` objects have come, and how many objects then follow. */
  later?: { requests: Scene['requests']; objects: number }
  /** The payload with which another connection answers the query of this scene. */
  answer?: string
}

/** The address of the host on which the replies are captured, and Serf's default gossip port. */
export const GOSSIP = { addr: '10.0.0.1', port: 7946 }
/** The capture opens these ports and closes them again, like agents that have stopped. */
export const CLOSED_PORTS = [7947, 7948] as const

export const AGENTS = {
  plain: { name: 'node-a', tags: { role: 'web' } },
  keyed: { name: 'node-k', tags: {}, authKey: 'open sesame' },
  encrypted: { name: 'node-e', tags: {}, encryptKey: 'MDEyMzQ1Njc4OWFiY2RlZg==' },
  cloud: { name: 'ip-10-0-0-1.eu-central-1.compute.internal', tags: { role: 'web' } },
} as const

export type AgentKind = keyof typeof AGENTS

const PRIMARY = AGENTS.encrypted.encryptKey
const OTHER = 'ZmVkY2JhOTg3NjU0MzIxMA=='
const handshake = ['handshake', 1, { Version: 1 }] as const
/** With a sign and in 64 bits, as msgpackr and other clients write a large number. */
const int64 = (value: bigint) => new Encoded(new Packr().pack(value))
const second = int64(1_000_000_000n)
const halfASecond = int64(500_000_000n)
const closed = CLOSED_PORTS.map((port) => `${GOSSIP.addr}:${port}`)
const everyFilter = {
  FilterNodes: [AGENTS.cloud.name, 'db-1'],
  FilterTags: { role: 'web|db' },
  RelayFactor: 200,
}

export const SCENES: readonly Scene[] = [
  scene('handshake', 'plain', [handshake], 1, { greeted: false }),
  scene('handshake-twice', 'plain', [handshake, ['handshake', 2, { Version: 1 }]], 2, { greeted: false }),
  scene(
    'handshake-version-2',
    'plain',
    [
      ['handshake', 1, { Version: 2 }],
      ['handshake', 2, { Version: 1 }],
    ],
    2,
    { greeted: false },
  ),
  scene('handshake-required', 'plain', [['members', 1]], 1, {
    greeted: false,
    closes: true,
  }),
  scene(
    'auth',
    'keyed',
    [handshake, ['auth', 2, { AuthKey: 'wrong' }], ['auth', 3, { AuthKey: AGENTS.keyed.authKey }]],
    3,
    { greeted: false },
  ),
  scene('auth-not-set', 'plain', [['auth', 2, { AuthKey: 'any' }]], 1),
  scene('auth-required', 'keyed', [handshake, ['members', 2]], 2, {
    greeted: false,
  }),
  // The agent takes the body for a header, so there are two errors.
  scene(
    'auth-required-with-body',
    'keyed',
    [handshake, ['event', 2, { Name: 'deploy', Payload: null, Coalesce: false }]],
    3,
    { greeted: false },
  ),
  scene('unsupported-command', 'plain', [['nonsense', 2]], 1, {
    closes: true,
  }),
  scene('event', 'plain', [event(2, 'quiet', 'x')], 1),
  scene('event-too-large', 'plain', [event(2, 'big', 'x'.repeat(510))], 1),
  scene('event-too-large-encoded', 'plain', [event(2, 'big', 'x'.repeat(508))], 1),
  scene('force-leave-unknown', 'plain', [['force-leave', 2, { Node: 'x' }]], 1),
  scene('join-nobody', 'plain', [['join', 2, { Existing: [], Replay: false }]], 2),
  scene('join-failed', 'plain', [['join', 2, { Existing: closed.slice(0, 1), Replay: false }]], 2),
  scene('join-failed-two', 'plain', [['join', 2, { Existing: closed, Replay: false }]], 2),
  scene('members', 'plain', [['members', 2]], 2),
  scene(
    'members-no-tags',
    'keyed',
    [handshake, ['auth', 2, { AuthKey: AGENTS.keyed.authKey }], ['members', 3]],
    4,
    { greeted: false },
  ),
  // The agent takes the body for a header without a command, and answers twice.
  scene('members-with-body', 'plain', [['members', 2, {}]], 4),
  scene(
    'members-filtered',
    'plain',
    [['members-filtered', 2, { Tags: { role: 'w.b' }, Status: 'alive', Name: 'node-.' }]],
    2,
  ),
  scene('members-long-name', 'cloud', [['members', 2]], 2),
  scene('members-filtered-none', 'plain', [['members-filtered', 2, { Name: 'node' }]], 2),
  scene('members-filtered-bad', 'plain', [['members-filtered', 2, { Name: '(' }]], 0, { closes: true }),
  scene('stats', 'plain', [['stats', 2]], 2),
  scene('get-coordinate', 'plain', [['get-coordinate', 2, { Node: 'node-a' }]], 2),
  scene('get-coordinate-unknown', 'plain', [['get-coordinate', 2, { Node: 'nobody' }]], 2),
  scene(
    'monitor-twice',
    'encrypted',
    [
      ['monitor', 2, { LogLevel: 'err' }],
      ['monitor', 3, { LogLevel: 'err' }],
    ],
    2,
  ),
  scene('list-keys', 'encrypted', [['list-keys', 2]], 2),
  scene('list-keys-failed', 'plain', [['list-keys', 2]], 2),
  scene('install-key', 'encrypted', [['install-key', 2, { Key: OTHER }]], 2),
  scene('install-key-failed', 'plain', [['install-key', 2, { Key: OTHER }]], 2),
  scene('install-key-base64', 'encrypted', [['install-key', 2, { Key: '!' }]], 2),
  scene('install-key-size', 'encrypted', [['install-key', 2, { Key: 'YWJj' }]], 2),
  scene('use-key-failed', 'encrypted', [['use-key', 2, { Key: 'AAAAAAAAAAAAAAAAAAAAAA==' }]], 2),
  scene('remove-key-failed', 'encrypted', [['remove-key', 2, { Key: PRIMARY }]], 2),
  scene('remove-key', 'encrypted', [['remove-key', 2, { Key: OTHER }]], 2),
  scene('tags-too-large', 'plain', [['tags', 2, { Tags: { a: 'x'.repeat(506) } }]], 1),
  scene('tags', 'plain', [['tags', 2, { Tags: { role: 'web' }, DeleteTags: ['x'] }]], 1),
  scene('stream-user', 'plain', [['stream', 2, { Type: 'user:deploy' }], event(3, 'deploy', 'v1.2.3')], 4),
  scene(
    'stream-user-text',
    'plain',
    [
      ['stream', 2, { Type: 'user' }],
      ['event', 3, { Name: 'text', Payload: 'grün' }],
    ],
    4,
  ),
  scene('stream-any-name', 'plain', [['stream', 2, { Type: 'user:' }], event(3, 'any', 'name')], 4),
  scene('stream-no-filter', 'plain', [['stream', 2, {}], event(3, 'any', 'type')], 4),
  scene('stream-user-empty', 'plain', [['stream', 2, { Type: 'user' }], event(3, 'restart', '')], 4),
  scene(
    'stream-query',
    'plain',
    [
      ['stream', 2, { Type: 'query:size' }],
      ['query', 3, { Name: 'size', Payload: Buffer.from('disk'), RequestAck: false, Timeout: second }],
    ],
    6,
  ),
  scene(
    'stream-member-update',
    'plain',
    [
      ['stream', 2, { Type: 'member-update' }],
      ['tags', 3, { Tags: { role: 'db' } }],
    ],
    4,
  ),
  scene(
    'tags-again',
    'plain',
    [
      ['stream', 2, { Type: '*' }],
      ['tags', 3, { Tags: { role: 'web' } }],
    ],
    4,
  ),
  scene('stream-invalid-filter', 'plain', [['stream', 2, { Type: 'member-*' }]], 1),
  scene(
    'stream-same-seq',
    'plain',
    [
      ['stream', 2, { Type: 'user' }],
      ['stream', 2, { Type: 'user' }],
    ],
    2,
  ),
  scene('monitor', 'plain', [['monitor', 2, { LogLevel: 'info' }]], 3),
  scene('monitor-unknown-level', 'plain', [['monitor', 2, { LogLevel: 'loud' }]], 1),
  scene('stop-unknown', 'plain', [['stop', 2, { Stop: 77 }]], 1),
  scene('query-answered', 'plain', [['query', 2, { Name: 'uptime', RequestAck: true, Timeout: second }]], 7, {
    answer: '3 days',
  }),
  scene('query-answered-empty', 'plain', [['query', 2, { Name: 'uptime', Timeout: second }]], 5, {
    answer: '',
  }),
  scene('query-unanswered', 'plain', [['query', 2, { Name: 'x', Timeout: halfASecond }]], 3),
  scene(
    'query-bad-filter',
    'plain',
    [['query', 2, { Name: 'x', FilterTags: { role: '(' }, RequestAck: true, Timeout: halfASecond }]],
    3,
  ),
  scene('query-too-large', 'plain', [['query', 2, { Name: 'x', Payload: Buffer.alloc(1024, 120) }]], 1),
  scene('query-largest', 'cloud', [query(2, 859), query(3, 860)], 4),
  scene('query-largest-with-filters', 'cloud', [query(2, 780, everyFilter), query(3, 781, everyFilter)], 4),
  scene(
    'query-ping',
    'cloud',
    [['query', 2, { Name: '_serf_ping', RequestAck: true, Timeout: halfASecond }]],
    5,
  ),
  scene('query-ping-with-payload', 'cloud', [['query', 2, { Name: '_serf_ping', Payload: Buffer.of(1) }]], 1),
  scene('query-internal', 'plain', [['query', 2, { Name: '_serf_x' }]], 1),
  scene(
    'respond',
    'plain',
    [
      ['stream', 2, { Type: 'query:size' }],
      ['query', 3, { Name: 'size', Payload: Buffer.from('disk'), Timeout: second }],
    ],
    4,
    {
      later: {
        requests: [
          ['respond', 4, { ID: 1, Payload: Buffer.alloc(1024, 120) }],
          ['respond', 5, { ID: 1, Payload: Buffer.from('12 GB') }],
          ['respond', 6, { ID: 1, Payload: Buffer.from('13 GB') }],
        ],
        objects: 7,
      },
    },
  ),
  scene(
    'respond-late',
    'plain',
    [
      ['stream', 2, { Type: 'query:late' }],
      ['query', 3, { Name: 'late', Timeout: halfASecond }],
    ],
    6,
    {
      later: { requests: [['respond', 4, { ID: 1, Payload: null }]], objects: 1 },
    },
  ),
  scene('respond-unknown', 'plain', [['respond', 2, { ID: 99, Payload: null }]], 1),
  scene('seq-largest', 'plain', [['stop', 2n ** 64n - 1n, { Stop: 0 }]], 1),
  scene('seq-beyond-2-32', 'plain', [['stop', int64(2n ** 32n), { Stop: 0 }]], 1),
  scene('type-float', 'plain', [['stop', 2, { Stop: 1.5 }]], 0, {
    closes: true,
  }),
  scene('type-bytes-for-string', 'plain', [['get-coordinate', 2, { Node: Buffer.from('node-a') }]], 0, {
    closes: true,
  }),
  scene('leave', 'keyed', [handshake, ['auth', 2, { AuthKey: AGENTS.keyed.authKey }], ['leave', 3]], 3, {
    greeted: false,
    closes: true,
  }),
]

function scene(
  name: string,
  agent: AgentKind,
  requests: Scene['requests'],
  objects: number,
  more: Pick<Scene, 'greeted' | 'closes' | 'answer' | 'later'> = {},
): Scene {
  return { name, agent, requests, objects, ...more }
}

function event(seq: number, name: string, payload: string): readonly [string, number, Packable] {
  return ['event', seq, { Name: name, Payload: Buffer.from(payload), Coalesce: false }]
}

/** A query with a payload of this many bytes, and with the default timeout. */
function query(
  seq: number,
  bytes: number,
  more: Record<string, Packable> = {},
): readonly [string, number, Packable] {
  return ['query', seq, { Name: 'load', Payload: Buffer.alloc(bytes, 120), ...more }]
}
