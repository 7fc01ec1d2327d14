import { defer, type Observable, throwError } from 'rxjs'
import { checkOptions } from '../support/arguments'
import { inSubscriberContext } from '../support/async-context'
import type { SerfError } from '../errors'
import type { Payload } from '../payload'
import type { Call, Steps } from '../protocol/call'
import { authCall, handshakeCall } from '../protocol/calls/agent'
import { respondCall } from '../protocol/calls/queries'
import { rawCall } from '../protocol/calls/raw'
import type { Frame } from '../protocol/frame'
import { Channel } from './channel'
import { Commands } from '../commands/commands'
import { guardCommands } from '../commands/mistakes'
import { nameInErrors, errorForCommand } from './connection-errors'
import { CONNECTION_DEFAULTS, type ConnectionOptions, resolveOptions } from './connection-options'

/**
 * A single connection to an agent, which opens when you subscribe to the first command. Send `handshake()` first, then
 * `auth()` if the agent requires a key, then your commands, and call `close()` at the end. Once it has ended, it does
 * not connect again. `connect()` does the first steps for you, and `createClient()` also reconnects.
 * @throws TypeError or RangeError for invalid options; SerfError `UNSUPPORTED_PLATFORM` before Node 26.
 * @example
 * const connection = new Connection()
 * concat(connection.handshake(), connection.members()).subscribe({
 *   next: console.log,
 *   complete: connection.close,
 * })
 */
export class Connection extends Commands {
  private readonly channel: Channel

  constructor(options?: ConnectionOptions)
  /** @internal */
  constructor(channel: Channel)
  constructor(from: ConnectionOptions | Channel = {}) {
    super()
    this.channel =
      from instanceof Channel
        ? from
        : new Channel(resolveOptions(checkOptions(from, CONNECTION_DEFAULTS, 'the options of Connection')))
    guardCommands<Connection>(this, {
      handshake: '',
      auth: 'key',
      respond: 'id, payload',
      request: 'command, body',
    })
  }

  get host(): string {
    return this.channel.options.address.host
  }

  get port(): number {
    return this.channel.options.address.port
  }

  /** Whether the connection has been closed with `close()` or lost. */
  get closed(): boolean {
    return this.channel.closed
  }

  /**
   * Emits why the connection has ended, or `undefined` after `close()`, and completes. Late subscribers get the value
   * too. Subscribing does not connect.
   */
  get closed$(): Observable<SerfError | undefined> {
    return this.channel.closed$
  }

  /**
   * Emits every frame that arrives after you subscribe, for debugging, and completes when the connection ends. It costs
   * nothing while nobody is subscribed.
   */
  get frames$(): Observable<Frame> {
    return this.channel.frames$
  }

  /**
   * Sends the handshake, which must be the first command of every connection, and emits `undefined`. Nothing is sent
   * until you subscribe. A second handshake fails with `RpcError` (`AGENT_ERROR`), but the connection stays open.
   * `connect()` does the handshake for you.
   */
  readonly handshake = (): Observable<void> => this.run(handshakeCall())

  /**
   * Sends the RPC auth key after the handshake, and emits `undefined`. Nothing is sent until you subscribe. If the key
   * is wrong, it fails with `RpcError` (`INVALID_AUTH_TOKEN`), but the connection stays open. `connect()` sends the key
   * for you.
   * @param key Default: the `authKey` option.
   */
  readonly auth = (key?: string): Observable<void> =>
    this.run(authCall(key ?? this.channel.options.authKey()))

  /**
   * Answers a query that arrived on this connection, like the event's own `respond`, and emits `undefined` once the
   * agent has accepted the answer. Nothing is sent until you subscribe. It fails with `RpcError` (`INVALID_QUERY_ID`)
   * after the query's deadline, or if the query arrived on another connection.
   * @throws RangeError for an id that is not an integer from 0 to 2^64 - 1.
   */
  readonly respond = (id: number | bigint, payload?: Payload): Observable<void> =>
    this.run(respondCall(id, payload))

  /**
   * Sends any command with any body, and emits each frame of the reply, with Serf's own field names. Nothing is sent
   * until you subscribe. It completes at the end of the reply, or after one frame if serfx does not know the command.
   * It fails with `RpcError` if the agent answers with an error.
   * @param body Pass integers beyond 2^53 as `bigint`.
   * @throws TypeError or RangeError for values that Serf does not accept: fractions, dates, functions.
   * @example
   * connection.request('get-coordinate', { Node: 'web-1' }).subscribe(({ body }) => console.log(body))
   */
  readonly request = (command: string, body?: unknown): Observable<Frame> => this.run(rawCall(command, body))

  /**
   * Ends the connection. Streams, monitors and `frames$` complete. Commands and queries that are still waiting fail
   * with `ConnectionError` (`CLOSED`), and so does every later subscription. Calling it again does nothing.
   */
  readonly close = (): void => this.channel.close();

  [Symbol.dispose](): void {
    this.close()
  }

  /** What `console.log` shows: the address and the state, but no key. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return `Connection { ${this.channel.address}, ${this.closed ? 'closed' : 'open'} }`
  }

  /** What `JSON.stringify` shows. */
  toJSON(): { address: string; closed: boolean } {
    return { address: this.channel.address, closed: this.closed }
  }

  /** @internal */
  protected override run<T>(call: Call<T>): Observable<T> {
    return this.channel.runForUser(call)
  }

  /** @internal */
  protected override runSteps<T>(command: string, steps: Steps<T>): Observable<T> {
    return defer(() => {
      const { endReason } = this.channel
      // `inSubscriberContext` also delays the error until `subscribe` has returned.
      if (endReason)
        return inSubscriberContext(throwError(() => errorForCommand(command, endReason, { sent: false })))
      return steps((call) => this.run(call), this.channel.clock).pipe(nameInErrors(command))
    })
  }
}
