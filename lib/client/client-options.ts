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
 * How to reconnect when the connection is lost. The delay before each attempt is random, between 0 and a limit that
 * doubles each time. It is never longer than a third of `timeout`, so that a waiting command can still be sent.
 */
export interface ReconnectOptions {
  /** The longest delay before the first attempt, in ms. Default: 100. */
  initialDelay?: number | undefined
  /** The longest delay before any attempt, in ms. Default: 10,000. */
  maxDelay?: number | undefined
  /**
   * After this many failed attempts, the client gives up, and all waiting commands and streams fail. An attempt counts
   * less if its delay was shortened for `timeout`, so the client keeps trying for as long as it would with full delays.
   * Default: no limit. 0 is the same as `reconnect: false`.
   */
  maxRetries?: number | undefined
}

/** How a client connects to an agent, and what it does when the connection fails. */
export interface ClientOptions extends ConnectionOptions {
  /**
   * The addresses of several agents, which are tried in this order. Each is `host:port`, or just a host for port 7373.
   * They take the place of `host`, `port` and `$SERF_RPC_ADDR`.
   */
  addresses?: readonly string[] | undefined
  /**
   * How to reconnect. With `false`, all running calls fail when the connection is lost, and the next subscription
   * connects again.
   */
  reconnect?: false | ReconnectOptions | undefined
  /**
   * Milliseconds of silence after which the client sends a small command to check the connection. If nothing arrives
   * for as long again, the connection counts as lost. An agent answers in order, so choose more than your slowest
   * command takes. Default: 0, which turns the heartbeat off. The client then notices a dead connection after 7 to 14 s
   * while a command waits for its reply, or through TCP keep-alive if it sends nothing, usually after 15 s. Otherwise
   * it takes about 16 minutes.
   */
  heartbeat?: number | undefined
  /**
   * Whether to watch the agent's log for dropped events, over a second connection. Like `monitor`, use it
   * [only with the agent of your own machine](../../docs/streams.md#following-the-agents-log). Default: false.
   */
  watchDrops?: boolean | undefined
  /**
   * Whether to retry if the first attempt to connect fails. Meanwhile, commands wait up to their `timeout`. Streams,
   * monitors, memberships, `keepTags` and `self` wait without a time limit, until the client has used up
   * `maxRetries`. It cannot be combined with `reconnect: false`. Default: false, so everything that is waiting fails
   * with the first attempt.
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
