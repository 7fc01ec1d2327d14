import { map, type Observable, type ObservableInput, tap } from 'rxjs'
import { markUnsent } from '../errors'
import { checkOptions, shown } from '../support/arguments'
import { inSubscriberContext } from '../support/async-context'
import { Connection } from './connection'
import { CONNECTION_DEFAULTS, type ConnectionOptions, resolveOptions } from './connection-options'
import { closingAfter, openChannel } from './open-channel'

/**
 * Opens a connection, does the handshake, and sends the RPC auth key if there is one. Emits the ready connection and
 * completes. The subscriber must then close the connection with `close()`. If you unsubscribe before the connection is
 * ready, it is closed. Cold: each subscription opens a connection.
 *
 * Errors: `ConnectionError` (`ECONNREFUSED`, `ENOTFOUND`, ...), `TimeoutError` when nobody answers, `RpcError`
 * (`INVALID_AUTH_TOKEN`, `AUTH_REQUIRED`), `ProtocolError` when the address belongs to another service.
 * @throws TypeError or RangeError for invalid options.
 * @example
 * connect({ port: 7374 }).subscribe((connection) =>
 *   connection.members().subscribe({ next: console.table, complete: connection.close }),
 * )
 */
export function connect(options?: ConnectionOptions): Observable<Connection>
/**
 * Opens a connection to the default agent, and emits the values of the Observable or promise that `use` returns. Closes
 * the connection when these values end or you unsubscribe. Cold: each subscription opens a connection. Passes on the
 * errors of `connect()` and of what `use` returns.
 * @example
 * connect((connection) => connection.members()).subscribe((members) => console.table(members))
 */
export function connect<T>(use: (connection: Connection) => ObservableInput<T>): Observable<T>
/**
 * Like `connect(use)`, for the agent that the options name.
 * @throws TypeError or RangeError for invalid options.
 * @example
 * connect({ port: 7374 }, (connection) => connection.members()).subscribe((members) =>
 *   console.table(members),
 * )
 */
export function connect<T>(
  options: ConnectionOptions,
  use: (connection: Connection) => ObservableInput<T>,
): Observable<T>
export function connect<T>(
  first: ConnectionOptions | ((connection: Connection) => ObservableInput<T>) = {},
  second?: (connection: Connection) => ObservableInput<T>,
): Observable<Connection | T> {
  if (typeof first === 'function' && typeof second === 'object')
    throw new TypeError('the options of connect come first: connect(options, use)')
  const [options, use] = typeof first === 'function' ? [{}, first] : [first, second]
  if (use !== undefined && typeof use !== 'function') {
    throw new TypeError(
      `the second argument of connect must be a function of the connection, not ${shown(use)}`,
    )
  }
  const resolved = resolveOptions(checkOptions(options, CONNECTION_DEFAULTS, 'the options of connect'))
  const connection$ = inSubscriberContext(openChannel(resolved)).pipe(
    map((channel) => new Connection(channel)),
  )
  return use ? connection$.pipe(tap({ error: markUnsent }), closingAfter(use)) : connection$
}
