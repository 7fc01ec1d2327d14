import type * as dns from 'node:dns'
import { EMPTY, firstValueFrom, type Observable, of, retry, Subject, takeUntil, throwError } from 'rxjs'
import { inSubscriberContext } from '../support/async-context'
import { type Clock, systemClock } from '../support/clock'
import { Commands } from '../commands/commands'
import { guardCommands, warningOfCallback } from '../commands/mistakes'
import { type SerfError, TimeoutError } from '../errors'
import type { Member } from '../members/member'
import type { Call, Steps } from '../protocol/call'
import { type ClientOptions, type ResolvedClientOptions, resolveClientOptions } from './client-options'
import { Dispatcher } from './running/dispatcher'
import { type DrainCommand, drainTimeout } from './ending/drain'
import { dropsInLog } from './running/drops'
import { type Gap, gapsOf } from './running/gaps'
import { KEPT_TAGS_QUERY } from './tags/other-programs'
import { type KeepTagsOptions, keepTagsOf, type KeepTagsParts } from './tags/keep-tags'
import { currentMembers } from './members/current-members'
import { KnownMembers } from './members/known-members'
import { Lifecycle } from './ending/lifecycle'
import { OwedAnswers } from './ending/owed-answers'
import { ConnectionUsers } from './reconnecting/connection-users'
import { traceGap } from '../connection/tracing'
import { lookupOf } from './members/lookup'
import type { MembershipOptions } from './members/membership'
import { type NearestOptions, type Neighbour, nearestOf } from './members/nearest'
import { NodeTags, type Tags } from './tags/node-tags'
import { selfOf } from './members/self'
import { SharedConnection } from './reconnecting/shared-connection'
import { SharedMemberships } from './members/shared-memberships'
import { SharedStreams } from './running/shared-streams'
import { type ClientStatus, StatusMachine } from './status'

/** Time and randomness, passed in so that specs can control them. */
interface Runtime {
  readonly clock: Clock
  /** From 0 to below 1. */
  readonly random: () => number
}

/**
 * A client that outlives its agent. `createClient()` makes one, and so does `new Client()`. It connects at the first
 * subscription, shares one connection among all subscriptions, reconnects after a loss, and never keeps an idle process
 * alive.
 *
 * After a loss, streams and monitors go on. Reads are sent again until their `timeout` has passed. Any other command
 * that was in flight errors with `ConnectionError`, because the agent may have carried it out. See
 * [What happens when things fail](../../docs/reliability.md).
 */
export class Client extends Commands {
  private readonly options: ResolvedClientOptions
  private readonly statusMachine: StatusMachine
  private readonly lifecycle: Lifecycle
  private readonly connection: SharedConnection
  private readonly dispatcher: Dispatcher
  private readonly memberships: SharedMemberships
  private readonly tagParts: KeepTagsParts

  /**
   * Emits the current status of the connection (replayed), then each change, and completes after `closed`. Never
   * errors. Subscribing neither connects nor keeps the process alive.
   * @example
   * status$.subscribe((status) => console.log(status))
   */
  readonly status$: Observable<ClientStatus>

  /**
   * Why there is no connection: the error of the latest loss, or of the latest attempt to connect. After the client has
   * ended, it is the error of all later calls. `undefined` while the client is connected, and before the first attempt.
   * @example
   * status$.subscribe((status) => console.log(status, client.lastError?.message ?? ''))
   */
  get lastError(): SerfError | undefined {
    return this.connection.finalError ?? this.connection.lastError
  }

  /**
   * Emits when streams with subscribers may have missed events: after each reconnect, as soon as the agent has accepted
   * the streams again. With `watchDrops`, `gaps$` also emits when the agent's log reports dropped events. Hot: earlier
   * gaps are not repeated. Completes when the client is closed; never errors. Subscribing neither connects nor keeps
   * the process alive.
   * @example
   * gaps$.subscribe(({ reason, at }) =>
   *   console.warn(`events may be missing (${reason}) at ${at.toISOString()}`),
   * )
   */
  readonly gaps$: Observable<Gap>

  /**
   * Emits when `drain()`, `close()` or `leave()` begins to end the client, and completes. Replayed. Use it to end the
   * loops of your program. Subscribing neither connects nor keeps the process alive.
   * @example
   * interval(10_000).pipe(takeUntil(draining$), switchMap(stats)).subscribe()
   */
  readonly draining$: Observable<void>

  constructor(options?: ClientOptions)
  /** @internal */
  constructor(options: ClientOptions, runtime: Runtime)
  constructor(
    given: ClientOptions = {},
    { clock, random }: Runtime = { clock: systemClock, random: Math.random },
  ) {
    super()
    const options = resolveClientOptions(given)
    const { addresses, addressText } = options

    const status = new StatusMachine(addresses)
    const users = new ConnectionUsers(clock)
    const answers = new OwedAnswers(users, clock, KEPT_TAGS_QUERY)
    const lifecycle = new Lifecycle({ addressText, clock, status, users, answers })
    const { closed$, draining$ } = lifecycle
    const beginAnswer = answers.begin
    const connection = new SharedConnection({ options, clock, random, status, users, closed$, beginAnswer })
    const parts = { options, clock, connection, users, closed$ }
    const streams = new SharedStreams(parts, answers)
    const dispatcher = new Dispatcher(parts, lifecycle, streams)

    this.options = options
    this.statusMachine = status
    this.lifecycle = lifecycle
    this.connection = connection
    this.dispatcher = dispatcher
    const { status$ } = status
    this.tagParts = { dispatcher, nodeTags: new NodeTags(dispatcher), allWanted: new Set(), status$, clock }
    const known = new KnownMembers(status$, clock)
    const membershipParts = { run: dispatcher.run, known, status$, clock }
    this.memberships = new SharedMemberships(membershipParts)
    this.lookup = lookupOf(
      currentMembers(this.memberships.of({}), membershipParts, options.connections[0].timeout),
    )
    this.status$ = inSubscriberContext(status$)
    this.draining$ = inSubscriberContext(draining$)

    const signatures = { membership: 'options', nearest: 'options', self: '', drain: 'options' }
    guardCommands<Client>(this, { ...signatures, keepTags: 'tags, options', tags: 'set, remove', leave: '' })
    this.close = warningOfCallback(this.close)

    const gaps = new Subject<Gap>()
    this.gaps$ = inSubscriberContext(gaps)
    gaps.subscribe((gap) => traceGap({ addresses, ...gap }))
    const drops$ = options.watchDrops ? dropsInLog(dispatcher.run, clock) : EMPTY
    gapsOf(connection, streams.subscribed$, drops$).pipe(takeUntil(closed$)).subscribe(gaps)
  }

  /**
   * Emits a map of all members by name, as the agent lists them, and a new map after each change: at most one per
   * 50 ms. An emitted map never changes. A member that has not changed is the same object in the next map.
   *
   * Shared and replayed: all subscribers with the same options share one stream and one list, and a late subscriber
   * gets the current map at once. Completes when the client is closed. It fails for the same reasons as `stream` and
   * `members`. While the agent is down, the last map remains, and a new subscriber gets it at once. If the client has
   * never had a map, it waits for the agent.
   *
   * An agent that has just restarted lists only itself until it has rejoined its cluster. So after a reconnect, alive
   * members stay in the map for `rejoinGrace` ms even if the agent does not list them.
   * @throws RangeError for a time below 0; TypeError for an option that does not exist.
   * @example
   * membership().subscribe((members) => console.log(members.get('web-1')?.status))
   */
  readonly membership = (options: MembershipOptions = {}): Observable<ReadonlyMap<string, Member>> =>
    this.memberships.of(options)

  /**
   * Finds alive members by host name: `NODE.node.serf` is one member, and `VALUE.TAG.serf` all members with this tag,
   * in random order. Case does not matter. All other names go to `dns.lookup` of Node, which has the same arguments.
   * For members, the option `hints` has no effect. It fails with `ENOTFOUND` if no alive member has the name. While the
   * agent is down, and after the client has ended, it uses the last known members.
   * @example
   * http.get('http://api.role.serf:8080/health', { lookup }, (response) => console.log(response.statusCode))
   */
  readonly lookup: typeof dns.lookup

  /**
   * Emits a list of the alive members by their estimated round trip from a node, the nearest first, and completes. The
   * list includes the node itself if it is alive, but no members without a coordinate. The list is empty if the node is
   * unknown or has no coordinate. Cold: each subscription asks the agent. Unsubscribing drops the replies. Errors as
   * `stats`, `members` and `getCoordinate` do.
   * @param options The largest number of members, or an object: `count`, `within` (the longest round trip in ms),
   *   `from` (the node; default: the agent's own).
   * @throws RangeError for a count below 1 or a time below 0; TypeError for an option that does not exist.
   * @example
   * nearest(3).subscribe((nodes) =>
   *   nodes.forEach(({ member, rtt }) => console.log(member.name, rtt.toFixed(1), 'ms')),
   * )
   * nearest({ within: 5, from: 'web-1' }).subscribe((nodes) => console.log(nodes.length))
   */
  readonly nearest = (options?: number | NearestOptions): Observable<Neighbour[]> =>
    this.runSteps('nearest', nearestOf(options))

  /**
   * Emits the agent's own member and completes. Cold. With `waitOnFirstConnect`, `self` waits for the first connection
   * without a time limit, as a stream does. Errors as `stats` and `membersFiltered` do.
   * @example
   * self().subscribe(({ name, tags }) => console.log(name, tags.role))
   */
  readonly self = (): Observable<Member> =>
    this.runSteps('self', selfOf).pipe(
      retry({
        delay: (error: unknown) =>
          error instanceof TimeoutError && this.waitsForFirstConnect ? of('again') : throwError(() => error),
      }),
    )

  /**
   * Keeps tags set on the agent's node. An agent forgets tags when it restarts or is reloaded, and other programs
   * change them. So the client checks the tags every 3 s and after each reconnect. It sets a missing tag at once. It
   * corrects a wrong value once two checks in a row have found it. It does not undo `tags` calls of the same client.
   * If several `keepTags` of one client have the same tag, the newest value wins for as long as its `keepTags` runs.
   *
   * Emits `undefined` when the tags are set, and each time some had to be set again. Cold. It keeps the client
   * connected, as a stream does. Completes when the client is closed or drained; `drain` first sets the latest tags.
   * Unsubscribing leaves the tags as they are. Errors as `stream` does, and with `RpcError` when all tags together need
   * more than 512 bytes. After any other failure it tries again, with a warning if the agent keeps refusing.
   * @param tags The tags, or an Observable of tags. Each value replaces the previous one, and the last value is kept
   *   when the Observable completes. An error of the Observable is passed on. Other tags of the node stay as they are.
   * @param options.until When this Observable emits, the tags are removed, and `keepTags` completes. Tags that another
   *   program on the node keeps with `keepTags` stay. Default: never.
   * @throws TypeError for tags that are not strings, and for an option that does not exist.
   * @example
   * keepTags({ role: 'web', port: '8080' }).subscribe()
   */
  readonly keepTags = (tags: Tags | Observable<Tags>, options: KeepTagsOptions = {}): Observable<void> =>
    keepTagsOf(this.tagParts, tags, options)

  /**
   * Sets and removes tags of the agent's own member. A tag that is in both arguments is set. Cold. Emits `undefined`
   * once the agent has done it. `keepTags` of the same client does not undo the change. It fails with `RpcError`
   * (`AGENT_ERROR`) if all tags together need more than 512 bytes. The member then keeps its old tags, but an agent with
   * a `tags_file` has saved the new ones, and will not start again until you set smaller ones.
   * @example
   * tags({ role: 'web' }, ['draining']).subscribe()
   */
  override readonly tags = (set: Tags, remove: readonly string[] = []): Observable<void> =>
    this.tagParts.nodeTags.change(set, remove)

  /**
   * Makes the agent leave its cluster and exit, which takes a few seconds, and then ends this client as `close()` does.
   * Emits `undefined` and completes. Nothing is sent until you subscribe, and all subscribers share one command. Once
   * it has been sent, the client ends even if you unsubscribe or the command fails, because the agent exits anyway.
   * @example
   * leave().subscribe(() => console.log('the agent has left'))
   */
  override readonly leave = (): Observable<void> => this.lifecycle.leave(this.dispatcher.run)

  /**
   * Ends the client in order, then emits `undefined` and completes:
   * 1. Streams, monitors, memberships and `keepTags` complete at once, so no new queries or events arrive.
   * 2. The client waits until the queries that have arrived are answered or declined. The function of the operator
   *    {@link respond} may take as long as it needs. For any other answer, such as a call of `event.respond()`, the
   *    client waits up to 5 s after the query has arrived.
   * 3. From then on, new commands error with code `CLOSED`. When the commands in flight have ended, the client closes.
   *
   * A second `drain` waits for the same end. Unsubscribing does not stop the drain; `close()` ends the client at once.
   * @param options.timeout Milliseconds after which the client closes in any case. Then `drain` errors with a
   *   `TimeoutError` that names the unfinished commands and answers. Default: no limit.
   * @example
   * process.on('SIGTERM', () => drain({ timeout: 20_000 }).subscribe({ error: console.error }))
   */
  // `drainTimeout` needs all arguments, to recognise `switchMap(client.drain)`.
  readonly drain: DrainCommand = (...given: unknown[]) => this.lifecycle.drain(drainTimeout(given))

  /**
   * Ends the client. `stream`, `monitor`, `membership`, `keepTags`, `status$` and `gaps$` complete. Commands and
   * queries that still wait for an answer fail with `ConnectionError`, code `CLOSED`, and so does every later
   * subscription of a command or a stream. A second call does nothing.
   */
  readonly close = (): void => this.lifecycle.close('close()');

  [Symbol.dispose](): void {
    this.close()
  }

  /** Drains the client at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return firstValueFrom(this.drain())
  }

  /** What `console.log` shows: addresses and status, but no key. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return `Client { ${this.options.addressText}, ${this.statusMachine.current} }`
  }

  /** What `JSON.stringify` shows. */
  toJSON(): { addresses: readonly string[]; status: ClientStatus } {
    return { addresses: this.options.addresses, status: this.statusMachine.current }
  }

  /** Whether the client has never been connected, and keeps trying because of `waitOnFirstConnect`. */
  private get waitsForFirstConnect(): boolean {
    const { current, wasEverReady } = this.statusMachine
    const isTrying = current === 'connecting' || current === 'reconnecting'
    return this.options.waitOnFirstConnect && !wasEverReady && isTrying
  }

  /** @internal */
  protected override run<T>(call: Call<T>): Observable<T> {
    return this.dispatcher.run(call)
  }

  /** @internal */
  protected override runSteps<T>(command: string, steps: Steps<T>): Observable<T> {
    return this.dispatcher.runSteps(command, steps)
  }
}

/**
 * Makes a long-lived {@link Client}. It connects at the first subscription, shares one connection among all
 * subscriptions, reconnects when the agent comes back, and never keeps an idle process alive. If the first attempt to
 * connect fails, all waiting commands and streams fail at once, unless `waitOnFirstConnect` is set.
 * @throws TypeError for an option that does not exist or has the wrong type; RangeError for a value out of range.
 * @example
 * const client = createClient({ authKey: 'secret' })
 * client.stream('user:deploy').subscribe((event) => console.log(event.text))
 */
export function createClient(options?: ClientOptions): Client
export function createClient(options?: ClientOptions, callback?: unknown): Client {
  if (typeof callback === 'function')
    throw new TypeError('createClient takes no callback: use the client at once, and it connects by itself')
  return new Client(options)
}
