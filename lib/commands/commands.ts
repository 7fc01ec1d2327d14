import type { Observable } from 'rxjs'
import type { SerfEvent } from '../events/event'
import type { DataOf, Parser } from '../events/parser'
import type { Member } from '../members/member'
import type { Coordinate } from '../members/rtt'
import type { Payload } from '../payload'
import type { Call, Steps } from '../protocol/call'
import {
  type AgentStats,
  getCoordinateCall,
  leaveCall,
  type LogLevel,
  monitorCall,
  statsCall,
} from '../protocol/calls/agent'
import { eventCall, type EventFilter, type EventOf, streamCall } from '../protocol/calls/events'
import { keyCall, type KeyReport, listKeysCall } from '../protocol/calls/keys'
import {
  forceLeaveCall,
  joinCall,
  type MemberFilter,
  membersCall,
  membersFilteredCall,
} from '../protocol/calls/members'
import type { QueryAck, QueryOptions, QueryResponse } from '../protocol/calls/queries'
import { tagsCall } from '../protocol/calls/tags'
import { withoutIndex } from '../support/arguments'
import { askOf, type AskOptions } from './ask'
import { type Gathered, gatherOf, type GatherOptions } from './gather'
import { guardCommands, type Signatures } from './mistakes'
import { progressOf, type QueryProgress } from './progress'
import { queryOf } from './query'
import { type Reachability, reachabilityOf, type ReachabilityOptions } from './reachability'

const SIGNATURES: Signatures<Commands> = {
  event: 'name, payload, options',
  forceLeave: 'node, options',
  join: 'addresses, options',
  members: '',
  membersFiltered: 'filter',
  tags: 'set, remove',
  leave: '',
  installKey: 'key',
  useKey: 'key',
  removeKey: 'key',
  listKeys: '',
  stats: '',
  getCoordinate: 'node',
  stream: '...filters',
  monitor: 'level',
  query: 'name, payload, options',
  ask: 'node, name, payload, options',
  queryProgress: 'name, payload, options',
  gather: 'name, payload, options',
  reachability: 'options',
}

/**
 * The commands of Serf, shared by `Connection` and `Client`.
 *
 * Each method returns a cold Observable: nothing is sent before you subscribe, and every subscription sends a request
 * of its own. A command with one reply emits one value (`undefined` if the reply has no content) and completes. If you
 * unsubscribe before the request has been written, it is not sent. If you unsubscribe later, the agent still carries
 * out the command, and the reply is ignored.
 *
 * Every command can error with `RpcError` when the agent refuses it, `ConnectionError` when the connection cannot be
 * made or is lost, `TimeoutError` when no reply arrives in time, and `ProtocolError` when the reply is not valid.
 * Invalid arguments throw a `TypeError` or `RangeError` at the call.
 *
 * A command is not a promise. To await it, write `await firstValueFrom(client.members())`.
 *
 * All methods are bound: `const { members, query } = client` works.
 * Source: serf 0.9.4, cmd/serf/command/agent/ipc.go.
 */
export abstract class Commands {
  /** @internal */
  constructor() {
    guardCommands<Commands>(this, SIGNATURES)
  }

  /** Carries out a command that is a single call. Cold. @internal */
  protected abstract run<T>(call: Call<T>): Observable<T>

  /** Carries out a command that needs several calls, such as `ask`. Cold. @internal */
  protected abstract runSteps<T>(command: string, steps: Steps<T>): Observable<T>

  /**
   * Fires a user event. A member may miss it, or receive it twice. Cold. Emits `undefined` once the agent has accepted
   * the event. Errors with `RpcError` (`AGENT_ERROR`) if the event is too large.
   * @param payload Name and payload can have about 480 bytes together, because the agents limit the encoded event to
   *   512 bytes by default.
   * @param options.coalesce Whether agents may hold the event back for 1 to 3 s, and then deliver only the newest event
   *   of this name. Default: true.
   * @throws TypeError for an empty name.
   * @example
   * event('deploy', 'v1.2.3', { coalesce: false }).subscribe()
   */
  readonly event = (
    name: string,
    payload?: Payload,
    options?: { coalesce?: boolean | undefined },
  ): Observable<void> => this.run(eventCall(name, payload, options))

  /**
   * Marks a failed member as left. With `prune`, the cluster also forgets the member. An unknown name is not an error.
   * Check first that the member is not alive: Serf would show an alive member as `leaving` afterwards, and pruning an
   * alive member blocks the agent for 6 s. Cold. Emits `undefined` when the agent has finished.
   * @param options.prune Default: false.
   * @throws TypeError for an empty name.
   * @example
   * forceLeave('web-3', { prune: true }).subscribe()
   */
  readonly forceLeave = (node: string, options?: { prune?: boolean | undefined }): Observable<void> =>
    this.run(forceLeaveCall(node, options))

  /**
   * Joins the cluster of the given agents, and emits how many of them were reached. Cold. If no agent was reached,
   * errors with `RpcError` (`AGENT_ERROR`), whose `body` is 0.
   * @param addresses The gossip address of each agent, `host:port`, not its RPC address. Default port: 7946.
   * @param options.replay Whether the agent also delivers old user events of the cluster. Default: false.
   * @throws TypeError for an empty address.
   * @example
   * join(['10.0.0.1:7946', '10.0.0.2:7946']).subscribe((count) => console.log(`${count} reached`))
   */
  readonly join = (
    addresses: string | readonly string[],
    options?: { replay?: boolean | undefined },
  ): Observable<number> => this.run(joinCall(addresses, options))

  /**
   * All members that the agent knows, including those that failed or left. Cold; emits one list.
   * @throws TypeError for a filter. Use {@link Commands.membersFiltered} instead.
   * @example
   * members().subscribe((list) => console.table(list))
   */
  readonly members = (): Observable<Member[]> => this.run(membersCall())

  /**
   * The members whose name, status and tags match. Cold; emits one list. If a pattern is invalid, the agent closes the
   * connection, and the command errors with `RpcError` (`INVALID_FILTER`). On a `Connection`, all other commands end
   * too. A `Client` sends a pattern that may be invalid over a separate connection.
   * @param filter RE2 patterns that must match the whole text: `name: 'p|2'` matches `p` or `2`.
   * @throws TypeError for a property that does not exist.
   * @example
   * membersFiltered({ status: 'alive', tags: { role: 'web|db' } }).subscribe(console.log)
   */
  readonly membersFiltered = (filter: MemberFilter): Observable<Member[]> =>
    this.run(membersFilteredCall(filter))

  /**
   * Sets and removes tags of the agent's own member. A tag in both arguments is set. Cold. Emits `undefined` once the
   * agent has changed the tags. If all tags together need more than 512 bytes, errors with `RpcError` (`AGENT_ERROR`),
   * and no tag changes.
   * @example
   * tags({ role: 'web' }, ['draining']).subscribe()
   */
  readonly tags = (set: Record<string, string>, remove?: readonly string[]): Observable<void> =>
    this.run(tagsCall(set, remove))

  /**
   * Makes the agent leave its cluster and exit, which takes 1 to 2 s. Cold. Emits `undefined` just before the agent
   * exits. Streams and monitors then complete.
   * @example
   * leave().subscribe(() => console.log('left the cluster'))
   */
  readonly leave = (): Observable<void> => this.run(leaveCall())

  /**
   * Adds a key to the keyring of every member. Cold; emits one report. If a node reports a failure or does not answer,
   * errors with `RpcError` (`AGENT_ERROR`), whose `body` is the report.
   * @param key Base64 of 16, 24 or 32 bytes.
   * @throws TypeError for an empty key.
   * @example
   * concat(installKey(key), useKey(key), removeKey(oldKey)).subscribe()
   */
  readonly installKey = (key: string): Observable<KeyReport> => this.run(keyCall('install-key', key))

  /**
   * Makes every member encrypt with this key, which must be installed. Cold. Emits and errors as
   * {@link Commands.installKey} does.
   */
  readonly useKey = (key: string): Observable<KeyReport> => this.run(keyCall('use-key', key))

  /**
   * Removes a key, which must not be in use, from the keyring of every member. Cold. Emits and errors as
   * {@link Commands.installKey} does.
   */
  readonly removeKey = (key: string): Observable<KeyReport> => this.run(keyCall('remove-key', key))

  /**
   * The keys of all keyrings, and how many members have each key. Cold. Emits and errors as {@link Commands.installKey}
   * does.
   */
  readonly listKeys = (): Observable<KeyReport> => this.run(listKeysCall())

  /**
   * The statistics of the agent. All values are strings. Cold; emits once.
   * @example
   * stats().subscribe(({ serf }) => console.log(serf.members))
   */
  readonly stats = (): Observable<AgentStats> => this.run(statsCall())

  /**
   * The network coordinate of a node, or `null` if the agent does not know it. Cold; emits once. {@link rtt} estimates
   * the round trip between two coordinates.
   * @throws TypeError for an empty name.
   * @example
   * getCoordinate('web-1').subscribe((coordinate) => console.log(coordinate?.vec))
   */
  readonly getCoordinate = (node: string): Observable<Coordinate | null> => this.run(getCoordinateCall(node))

  /**
   * The events that the agent sees from now on. Cold. Does not complete until the connection or client is closed.
   * Unsubscribing ends the stream. A `Client` shares one stream among all subscribers of a filter, and keeps the stream
   * for at least 30 s after the last subscriber has left. If your program reads too slowly and more than 512 events are
   * waiting, the agent drops events without an error. The status of a member in an event may be old; `members` emits
   * the current status. Errors with `RpcError` (`INVALID_FILTER`) for a filter that Serf does not have.
   *
   * Every version of Serf has this fault: an agent can crash when a stream ends while one of the agent's scripts
   * handles an event of that stream. A stream also ends with its connection. So keep a stream for as long as the
   * program runs, and select only the events that you need.
   * @param filter A type, a name (`user:deploy`, `query:upcase`), or several of these, as arguments or in an array.
   *   Default: `*`, all events.
   * @throws TypeError for an empty array, and for a name with a comma or a `*`. Serf has no wildcards in names.
   * @example
   * stream('user:deploy').pipe(takeUntil(timer(60_000))).subscribe((event) => console.log(event.text))
   */
  readonly stream: StreamCommand = <F extends EventFilter>(...given: (F | readonly F[] | undefined)[]) => {
    const [first = '*' as F, ...more] = withoutIndex(given)
    return this.run(streamCall<F>([first, ...more].flat() as F[]))
  }

  /**
   * Emits the agent's log line by line: first up to 512 old lines, then new lines. Cold. Does not complete until the
   * connection or client is closed. A `Client` can have any number of monitors. A `Connection` can have one at a time;
   * a second monitor errors with `RpcError` (`MONITOR_EXISTS`).
   * @param level The least severe level to emit, whatever the agent's own log level is. Default: `debug`.
   * @throws TypeError for a level that does not exist.
   * @example
   * monitor('warn').subscribe((line) => console.error(line))
   */
  readonly monitor = (level: LogLevel = 'debug'): Observable<string> => this.run(monitorCall(level))

  /**
   * Asks the cluster a question, and emits each response as it arrives, and each ack if requested. Cold: each
   * subscription sends a new query. Completes at the query's deadline, or earlier with the option `until`.
   * Unsubscribing stops listening, but Serf cannot cancel the query itself. Errors with `RpcError` (`AGENT_ERROR`) if
   * the query is too large. An invalid pattern in `filterTags` selects nobody. With `until: 'everyone'` or
   * `until.share`, an invalid pattern causes an `RpcError` (`INVALID_FILTER`) instead, and a `Connection` ends.
   * @param payload Name, filters and payload can have about 900 bytes together, because the agents limit the encoded
   *   query to 1,024 bytes by default.
   * @throws RangeError for a number that is out of range; TypeError for an empty name and for an option that does not
   *   exist.
   * @example
   * query('uptime', undefined, { until: 'everyone' }).subscribe(({ from, text }) => console.log(from, text))
   * query('uptime', undefined, { until: { share: 0.9, quiet: 200 } }).subscribe(({ from, text }) =>
   *   console.log(from, text),
   * )
   */
  readonly query: QueryCommand = (name: string, payload?: Payload, options: QueryOptions = {}) =>
    // The cast to `never` lets the signatures of `QueryCommand` decide whether the values can be acks.
    this.runSteps('query', queryOf(name, payload, options)) as Observable<never>

  /**
   * Asks one node a question, emits its response, and completes. Cold: each subscription sends a new query. Errors with
   * a `SerfError` that names the node: `NO_MEMBER` if the cluster has no member of this name, `NOT_ALIVE` if the member
   * is not alive, and `NO_RESPONSE` if it has not responded in time. With `NO_RESPONSE`, the `reason` of the error says
   * whether the node has received the query. Otherwise like {@link Commands.query}.
   * @param node The exact name of the node.
   * @example
   * ask('web-1', 'uptime', undefined, { timeout: 2_000 }).subscribe(({ text }) => console.log(text))
   */
  readonly ask = (
    node: string,
    name: string,
    payload?: Payload,
    options?: AskOptions,
  ): Observable<QueryResponse> => this.runSteps('ask', askOf(node, name, payload, options))

  /**
   * Asks the cluster a question, and emits the progress of the query: who was asked, who is not alive, and who has
   * acked, has responded or has not responded yet. Cold. The first value comes before the query is sent. If you
   * unsubscribe at that value, or leave a `for await` loop there, the query is not sent. Another value follows whenever
   * answers have arrived. The last value has `done: true`. If nobody can be asked, there is only this last value.
   * Otherwise like {@link Commands.query}.
   * @param options The options of `query`, but `until` is `'everyone'` by default.
   * @example
   * queryProgress('deploy', 'v2', { timeout: 60_000 }).subscribe(({ missing }) =>
   *   console.log('waiting for', missing),
   * )
   */
  readonly queryProgress = (
    name: string,
    payload?: Payload,
    options: QueryOptions = {},
  ): Observable<QueryProgress> => this.runSteps('queryProgress', progressOf(name, payload, options))

  /**
   * Asks every node a question, and emits one result with all answers by node. It comes as soon as every asked node has
   * responded, or when the last deadline has passed. Nothing is sent until you subscribe, and unsubscribing ends the
   * retries. A node that is silent or gives a bad answer is a part of the result, not an error. Otherwise it fails for
   * the same reasons as {@link Commands.queryProgress}.
   * @param options `filterNodes` may be too long for one query; it is then split.
   * @example
   * gather('load', undefined, { parse: ({ text }) => Number(text), retries: 2 }).subscribe(({ values, missing }) =>
   *   console.log(values, missing),
   * )
   */
  readonly gather: GatherCommand = (name: string, payload?: Payload, options?: GatherOptions) =>
    // The cast to `never` lets the signatures of `GatherCommand` decide the type of the values.
    this.runSteps('gather', gatherOf(name, payload, options)) as Observable<never>

  /**
   * Finds out which nodes can be reached, like `serf reachability`: it asks every node for an ack. Cold. Emits once: by
   * default as soon as every alive member has acked, and at the deadline of the query at the latest.
   * @throws RangeError for a timeout below 1 ms; TypeError for an option that does not exist.
   * Source: serf 0.9.4, cmd/serf/command/reachability.go.
   * @example
   * reachability({ timeout: 2_000 }).subscribe(({ silent }) =>
   *   console.log(silent.length > 0 ? silent : 'all nodes can be reached'),
   * )
   */
  readonly reachability = (options?: ReachabilityOptions): Observable<Reachability> =>
    this.runSteps('reachability', reachabilityOf(options))
}

/** The type of `stream`. The filter decides the type of the events. Without a filter, events can be of any type. */
export interface StreamCommand {
  <F extends EventFilter>(filter: F | readonly F[]): Observable<EventOf<F>>
  <F extends EventFilter>(first: F, second: F, ...more: F[]): Observable<EventOf<F>>
  (filter?: EventFilter | readonly EventFilter[]): Observable<SerfEvent>
}

/**
 * The type of `query`. The values can be acks too, unless the compiler sees that the options request no acks. If you
 * know that there are none, you can declare the result as `Observable<QueryResponse>`.
 */
export interface QueryCommand {
  (
    name: string,
    payload?: Payload,
    options?: QueryOptions & { requestAck?: false | undefined },
  ): Observable<QueryResponse>
  <A extends QueryResponse | QueryAck = QueryResponse | QueryAck>(
    name: string,
    payload: Payload | undefined,
    options: QueryOptions | undefined,
  ): Observable<A>
}

/** The type of `gather`. Its values are the responses, or with the option `parse` their data. */
export interface GatherCommand {
  <P extends Parser<QueryResponse>>(
    name: string,
    payload: Payload | undefined,
    options: Omit<GatherOptions, 'parse'> & { parse: P },
  ): Observable<Gathered<DataOf<P>>>
  (
    name: string,
    payload?: Payload,
    options?: GatherOptions & { parse?: undefined },
  ): Observable<Gathered<QueryResponse>>
  (name: string, payload?: Payload, options?: GatherOptions): Observable<Gathered<unknown>>
}
