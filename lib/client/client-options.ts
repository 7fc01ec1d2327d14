import { addressOf } from '../support/address'
import {
  checkBoolean,
  checkInteger,
  checkMilliseconds,
  checkString,
  withDefaults,
} from '../support/arguments'
import {
  agentAddress,
  CONNECTION_DEFAULTS,
  type ConnectionOptions,
  type ResolvedOptions,
  resolveOptions,
} from '../connection/connection-options'
import type { BackoffLimits } from './reconnecting/backoff'

/**
 * How to reconnect after a loss. The pause before each attempt is random, from 0 to a limit that doubles with each
 * attempt. The pause is never longer than a third of `timeout`, so that a command that waits can still be sent.
 */
export interface ReconnectOptions {
  /** Milliseconds: the limit before the first attempt. Default: 100. */
  initialDelay?: number | undefined
  /** Milliseconds: the largest limit. Default: 10,000. */
  maxDelay?: number | undefined
  /**
   * The client gives up after this many failed attempts to reconnect. Then all waiting commands and streams fail.
   * Attempts after a pause that was shortened for `timeout` count less, so the client keeps trying for as long as it
   * would with full pauses. Default: no limit. 0 means `reconnect: false`.
   */
  maxRetries?: number | undefined
}

/** How a client connects to an agent, and what the client does when the connection fails. */
export interface ClientOptions extends ConnectionOptions {
  /**
   * Addresses of agents, `host:port` each (a host alone has port 7373), instead of `host`, `port` and `$SERF_RPC_ADDR`.
   * They are tried in this order.
   */
  addresses?: readonly string[] | undefined
  /** How to reconnect. `false`: a loss fails all running calls, and the next subscription connects again. */
  reconnect?: false | ReconnectOptions | undefined
  /**
   * Milliseconds of silence after which the client sends a small command to check the connection. If nothing arrives
   * for as long again, the connection counts as lost. An agent answers in order, so choose more than your slowest
   * command takes. Default: 0. Then the client sends no such command, and only notices a dead connection while another
   * command waits for its reply, after 7 to 14 s.
   */
  heartbeat?: number | undefined
  /** Whether to watch the agent's log, over another connection, for dropped events. Default: false. */
  watchDrops?: boolean | undefined
  /**
   * Whether to try again if the first attempt to connect fails. Meanwhile, commands wait up to their `timeout`.
   * Streams, monitors, memberships and `keepTags` wait without a time limit, until `maxRetries` more attempts have
   * failed. Cannot be combined with `reconnect: false`. Default: false. Then all waiting commands and streams fail with
   * the first attempt.
   */
  waitOnFirstConnect?: boolean | undefined
}

const RECONNECT_DEFAULTS = { initialDelay: 100, maxDelay: 10_000, maxRetries: Infinity }

const CLIENT_DEFAULTS = {
  ...CONNECTION_DEFAULTS,
  addresses: undefined,
  reconnect: RECONNECT_DEFAULTS,
  heartbeat: 0,
  watchDrops: false,
  waitOnFirstConnect: false,
}

export interface ResolvedClientOptions {
  /** The options of the connection to each address. */
  readonly connections: readonly [ResolvedOptions, ...ResolvedOptions[]]
  /** Each as `host:port`. */
  readonly addresses: readonly string[]
  /** All addresses as one text, for messages. */
  readonly addressText: string
  readonly backoff: BackoffLimits
  /** 0 means that the client does not reconnect. */
  readonly maxRetries: number
  /** 0 means that the client sends no pings. */
  readonly heartbeat: number
  readonly watchDrops: boolean
  readonly waitOnFirstConnect: boolean
}

export function resolveClientOptions(given: ClientOptions, env = process.env): ResolvedClientOptions {
  const options = withDefaults(given, CLIENT_DEFAULTS, 'the options of createClient')
  const reconnect = options.reconnect === false ? { maxRetries: 0 } : options.reconnect
  const { initialDelay, maxDelay, maxRetries } = withDefaults(
    reconnect,
    RECONNECT_DEFAULTS,
    'the option reconnect',
  )
  if (maxRetries !== Infinity) {
    checkInteger(maxRetries, 0, Number.MAX_SAFE_INTEGER, 'the option reconnect.maxRetries')
  }
  const waitOnFirstConnect = checkBoolean(options.waitOnFirstConnect, 'the option waitOnFirstConnect')
  if (waitOnFirstConnect && maxRetries === 0) {
    throw new TypeError(
      'the option waitOnFirstConnect needs reconnects: leave out reconnect: false and maxRetries: 0',
    )
  }
  const connections = resolveConnections(options, env)
  const addresses = connections.map(({ address }) => addressOf(address))
  return {
    connections,
    addresses,
    addressText: addresses.join(', '),
    backoff: {
      initialDelay: checkMilliseconds(initialDelay, 0, 'the option reconnect.initialDelay'),
      maxDelay: checkMilliseconds(maxDelay, 0, 'the option reconnect.maxDelay'),
    },
    maxRetries,
    heartbeat: checkMilliseconds(options.heartbeat, 0, 'the option heartbeat'),
    watchDrops: checkBoolean(options.watchDrops, 'the option watchDrops'),
    waitOnFirstConnect,
  }
}

function resolveConnections(
  options: ClientOptions,
  env: NodeJS.ProcessEnv,
): ResolvedClientOptions['connections'] {
  const { addresses } = options
  if (addresses === undefined) return [resolveOptions(options, env)]
  const resolve = (address: unknown) => {
    const what = 'an entry of the option addresses'
    return resolveOptions(options, env, agentAddress(checkString(address, what), what))
  }
  const [first, ...others] = Array.isArray(addresses) ? addresses.map(resolve) : []
  if (!first)
    throw new TypeError('the option addresses must be an array of host:port, with at least one entry')
  return [first, ...others]
}
