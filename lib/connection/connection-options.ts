import type { Duplex } from 'node:stream'
import { type Address, checkPort, parseAddress, refuseMissingBrackets } from '../support/address'
import { checkInteger, checkMilliseconds, checkNonEmpty, checkString } from '../support/arguments'
import { shown } from '../support/shown'
import type { Call } from '../protocol/call'
import { LOCAL_TIMEOUT } from '../protocol/commands'

/** How to reach an agent. */
export interface ConnectionOptions {
  /**
   * A host name or an IP address, with or without a port: `db-1:7373`, `[::1]:7373`. Default: the host of
   * `$SERF_RPC_ADDR`, or else `127.0.0.1`. If you pass a `socket` function, it gets this text unchanged, so any text is
   * allowed.
   */
  host?: string | undefined
  /** Default: the port in `host`, or in `$SERF_RPC_ADDR` if `host` is not set, else 7373. */
  port?: number | undefined
  /** The agent's `rpc_auth`. Default: `$SERF_RPC_AUTH`. If the key is empty, none is sent. */
  authKey?: string | undefined
  /**
   * How long connecting and each reply may take, in ms; 0 means no limit. Default: 10,000. Commands that wait for other
   * nodes have a longer default: 30,000 for `tags`, and 120,000 for `join`, `leave`, `forceLeave` and the key commands.
   * With more than four addresses, `join` gets 30,000 for each.
   */
  timeout?: number | undefined
  /**
   * The largest message to accept, in bytes. A larger one ends the connection with a `ProtocolError`. Default: 32 MiB.
   * A value above 1 GiB counts as 1 GiB.
   */
  maxFrameBytes?: number | undefined
  /**
   * Creates the socket, for a TLS or SSH tunnel, a Unix socket or a test double. TCP keep-alive is turned on if the
   * socket has a `setKeepAlive` method. Default: TCP with keep-alive and `noDelay`.
   */
  socket?: ((address: Address) => Duplex) | undefined
}

/** Options with all defaults filled in. */
export interface ResolvedOptions {
  readonly address: Address
  /** A function, so that the key does not appear when somebody prints the options. */
  readonly authKey: () => string
  /** How long connecting may take, in ms. */
  readonly timeout: number
  /** How long each reply may take, in ms; `undefined` for the default of each command. */
  readonly replyTimeout: number | undefined
  readonly maxFrameBytes: number
  readonly socket: ((address: Address) => Duplex) | undefined
}

const DEFAULT_HOST = '127.0.0.1'
export const DEFAULT_PORT = 7373
/** The largest message that a user can allow: 1 GiB. */
const LARGEST_FRAME_BYTES = 2 ** 30

/** The defaults that are `undefined` depend on the environment or on the command. */
export const CONNECTION_DEFAULTS = {
  host: undefined,
  port: undefined,
  authKey: undefined,
  timeout: undefined,
  maxFrameBytes: 32 * 1024 * 1024, // The list of 100,000 members has about 24 MB.
  socket: undefined,
}

/**
 * Checks the options and fills in the defaults. The caller checks for unknown options, because a client has more
 * options than a connection.
 * @param address Default: the address in the options or the environment.
 */
export function resolveOptions(
  options: ConnectionOptions,
  env: NodeJS.ProcessEnv = process.env,
  address = resolveAddress(options, env),
): ResolvedOptions {
  const { timeout, socket, maxFrameBytes = CONNECTION_DEFAULTS.maxFrameBytes } = options
  if (timeout !== undefined) checkMilliseconds(timeout, 0, 'the option timeout')
  if (socket !== undefined && typeof socket !== 'function') {
    throw new TypeError(`the option socket must be a function that returns a Duplex, not ${shown(socket)}`)
  }
  const authKey = checkString(options.authKey ?? env['SERF_RPC_AUTH'] ?? '', 'the option authKey')
  return {
    address,
    authKey: () => authKey,
    timeout: timeout ?? LOCAL_TIMEOUT,
    replyTimeout: timeout,
    maxFrameBytes: Math.min(
      checkInteger(maxFrameBytes, 1, Number.MAX_SAFE_INTEGER, 'the option maxFrameBytes'),
      LARGEST_FRAME_BYTES,
    ),
    socket,
  }
}

/** How long the reply to a call may take, in ms; 0 is no limit. */
export function timeoutOf(
  call: Call<unknown>,
  { replyTimeout = call.defaultTimeout }: ResolvedOptions,
): number {
  return replyTimeout
}

/** Reads `host:port`, and fills in the defaults. */
export function agentAddress(given: string, what: string): Address {
  refuseMissingBrackets(given, what, DEFAULT_PORT)
  const { host, port = DEFAULT_PORT } = parseAddress(given, what)
  return { host: host || DEFAULT_HOST, port }
}

function resolveAddress({ host, port, socket }: ConnectionOptions, env: NodeJS.ProcessEnv): Address {
  if (port !== undefined) checkPort(port, 'the option port')
  if (host === undefined) {
    const fromEnvironment = env['SERF_RPC_ADDR']?.trim() || `:${DEFAULT_PORT}`
    const address = agentAddress(fromEnvironment, 'the environment variable SERF_RPC_ADDR')
    return port === undefined ? address : { host: address.host, port }
  }
  const given = checkNonEmpty(checkString(host, 'the option host').trim(), 'the option host')
  // The function `socket` decides what the host means. For example, the host may be the path of a Unix socket.
  if (socket) return { host, port: port ?? DEFAULT_PORT }
  refuseMissingBrackets(given, 'the option host', port ?? DEFAULT_PORT)
  const parsed = parseAddress(given, 'the option host')
  if (port !== undefined && parsed.port !== undefined && port !== parsed.port) {
    throw new TypeError(`the option host has the port ${parsed.port}, and the option port is ${port}`)
  }
  return { host: parsed.host || DEFAULT_HOST, port: port ?? parsed.port ?? DEFAULT_PORT }
}
