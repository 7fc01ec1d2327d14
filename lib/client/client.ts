import type * as dns from 'node:dns'
import {
  EMPTY,
  firstValueFrom,
  isObservable,
  NEVER,
  type Observable,
  of,
  retry,
  Subject,
  throwError,
} from 'rxjs'
import { checkOptions, shown } from '../support/arguments'
import { inSubscriberContext } from '../support/async-context'
import { systemClock } from '../support/clock'
import { Commands } from '../commands/commands'
import { erringAs } from '../connection/connection-errors'
import { type SerfError, TimeoutError } from '../errors'
import type { Member } from '../members/member'
import type { Call, Steps } from '../protocol/call'
import { type ClientOptions, resolveClientOptions } from './client-options'
import { Dispatcher } from './running/dispatcher'
import { type DrainCommand, drainTimeout } from './ending/drain'
import { dropsInLog, type Gap, gapsOf } from './running/gaps'
import { checkedTags, type KeepTagsOptions, keepTagsOf } from './tags/keep-tags'
import { currentHosts } from './members/host-names'
import { sharedLeave } from './ending/leave'
import { lookupOf } from './members/lookup'
import type { MembershipOptions } from './members/membership'
import { type NearestOptions, type Neighbour, nearestOf } from './members/nearest'
import { NodeTags, type Tags } from './tags/node-tags'
import { selfOf } from './members/self'
import { SharedConnection, type Runtime } from './reconnecting/shared-connection'
import { SharedMemberships } from './members/shared-memberships'
import { SharedStreams } from './running/shared-streams'
import type { ClientStatus } from './status'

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
  private readonly connection: SharedConnection
  private readonly dispatcher: Dispatcher
  private readonly streams: SharedStreams
  private readonly memberships: SharedMemberships
  private readonly nodeTags: NodeTags
  private readonly leaving$: Observable<void>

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
  constructor(options: ClientOptions = {}, runtime: Runtime = { clock: systemClock, random: Math.random }) {
    super()
    const { clock } = runtime
    const resolved = resolveClientOptions(options)
    this.connection = new SharedConnection(resolved, runtime)
    this.streams = new SharedStreams(this.connection, clock)
    this.dispatcher = new Dispatcher(this.connection, this.streams, clock)
    this.draining$ = inSubscriberContext(this.dispatcher.draining$)
    this.status$ = inSubscriberContext(this.connection.status$)
    this.nodeTags = new NodeTags(this.dispatcher, this.connection.status$, clock)
    const gaps = new Subject<Gap>()
    this.gaps$ = inSubscriberContext(gaps)
    const drops$ = resolved.watchDrops ? dropsInLog((call) => this.run(call), clock) : EMPTY
    // Gaps are also traced, so this subscribes even if nobody uses `gaps$`.
    gapsOf(this.connection, this.streams, drops$).subscribe(gaps)
    this.leaving$ = sharedLeave(this.dispatcher)
    this.memberships = new SharedMemberships(this.dispatcher, this.connection.reconnected$, clock)
    this.lookup = lookupOf(
      currentHosts(this.membership(), resolved.connections[0].timeout, clock).pipe(erringAs('lookup')),
    )
  }

  /**
   * Emits a map of all members by name, as the agent lists them, and a new map after each change: at most one per
   * 50 ms. An emitted map never changes. A member that has not changed is the same object in the next map.
   *
   * Shared and replayed: all subscribers with the same options share one stream and one list, and a late subscriber
   * gets the current map at once. Completes when the client is closed. Errors as `stream` and `members` do. While the
   * client reconnects, the last map remains.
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
   * For members, only the options `all` and `family` have an effect. Errors as `membership` does, and with `ENOTFOUND`
   * if no alive member has the name. Without a connection, `lookup` uses the last known members.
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
      // A timeout is no reason to stop waiting for the first connection, unless the client has given up and is `idle`.
      retry({
        delay: (error: unknown) =>
          error instanceof TimeoutError && this.connection.awaitsFirst && this.connection.status !== 'idle'
            ? of('again')
            : throwError(() => error),
      }),
    )

  /**
   * Keeps tags set on the agent's node. An agent forgets tags when it restarts or is reloaded, and other programs
   * change them. So the client checks the tags every 3 s and after each reconnect. It sets a missing tag at once. It
   * corrects a wrong value once two checks in a row have found it. It does not undo `tags` calls of the same client.
   *
   * Emits `undefined` when the tags are set, and each time some had to be set again. Cold. It keeps the client
   * connected, as a stream does. Completes when the client is closed or drained; `drain` first sets the latest tags.
   * Unsubscribing leaves the tags as they are. Errors as `stream` does, and with `RpcError` when all tags together need
   * more than 512 bytes. After any other failure it tries again.
   * @param tags The tags, or an Observable of tags. Each value replaces the previous one, and the last value is kept
   *   when the Observable completes. An error of the Observable is passed on. Other tags of the node stay as they are.
   * @param options.until When this Observable emits, the tags are removed, and `keepTags` completes. Tags that another
   *   program on the node keeps with `keepTags` stay. Default: never.
   * @throws TypeError for tags that are not strings, and for an option that does not exist.
   * @example
   * keepTags({ role: 'web', port: '8080' }).subscribe()
   */
  readonly keepTags = (tags: Tags | Observable<Tags>, options: KeepTagsOptions = {}): Observable<void> => {
    const tags$ = isObservable(tags) ? tags : of(checkedTags(tags))
    const { until = NEVER } = checkOptions(options, { until: true }, 'the options of keepTags')
    if (!isObservable(until))
      throw new TypeError(`the option until must be an Observable, not ${shown(until)}`)
    return inSubscriberContext(keepTagsOf(this.nodeTags, tags$, until))
  }

  /**
   * Sets and removes tags of the agent's own member. A tag that is in both arguments is set. Cold. Emits `undefined`
   * once the agent has done it. `RpcError` (`AGENT_ERROR`) when all tags together need more than 512 bytes. Then
   * nothing has changed. `keepTags` of the same client does not undo the change.
   * @example
   * tags({ role: 'web' }, ['draining']).subscribe()
   */
  override readonly tags = (set: Tags, remove: readonly string[] = []): Observable<void> =>
    this.nodeTags.change(set, remove)

  /**
   * Makes the agent leave its cluster and exit, which takes 1 to 2 s, and then ends this client as `close()` does.
   * Emits `undefined` and completes. Cold, but shared while it is in flight, because a second `leave` makes an agent
   * drop everything and exit at once. Errors with `RpcError` if the agent could not inform the cluster in time. The
   * agent exits after such an error too, so the client also ends. The client goes on only if `leave` was never sent.
   * @example
   * leave().subscribe(() => console.log('the agent has left'))
   */
  override readonly leave = (): Observable<void> => this.leaving$

  /**
   * Ends the client in order, then emits `undefined` and completes:
   * 1. Streams, monitors, memberships and `keepTags` complete at once, so no new queries or events arrive.
   * 2. The client waits until the queries that have arrived are answered. An answer by the operator {@link respond} may
   *    take as long as it needs. For any other answer, such as a call of `event.respond()`, the client waits up to 5 s
   *    after the query has arrived.
   * 3. From then on, new commands error with code `CLOSED`. When the commands in flight have ended, the client closes.
   *
   * A second `drain` waits for the same end. Unsubscribing does not stop the drain; `close()` ends the client at once.
   * @param options.timeout Milliseconds after which the client closes in any case. Then `drain` errors with a
   *   `TimeoutError` that names the unfinished commands and answers. Default: no limit.
   * @example
   * process.on('SIGTERM', () => drain({ timeout: 20_000 }).subscribe({ error: console.error }))
   */
  // `drainTimeout` needs all arguments, to recognise `switchMap(client.drain)`.
  readonly drain: DrainCommand = (...given: unknown[]) => this.dispatcher.drain(drainTimeout(given))

  /**
   * Ends the client. `stream`, `monitor`, `membership`, `keepTags`, `status$` and `gaps$` complete. Commands and
   * queries that still wait for an answer fail with `ConnectionError`, code `CLOSED`, and so does every later
   * subscription of a command or a stream. A second call does nothing.
   */
  readonly close = (): void => this.dispatcher.close('close()');

  [Symbol.dispose](): void {
    this.close()
  }

  /** Drains the client at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return firstValueFrom(this.drain())
  }

  /** What `console.log` shows: addresses and status, but no key. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return `Client { ${this.connection.addressText}, ${this.connection.status} }`
  }

  /** What `JSON.stringify` shows. */
  toJSON(): { addresses: readonly string[]; status: ClientStatus } {
    return { addresses: this.connection.addresses, status: this.connection.status }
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
export function createClient(options?: ClientOptions): Client {
  return new Client(options)
}
