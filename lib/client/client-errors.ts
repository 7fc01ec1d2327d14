/** The errors of a client's connection. Each message says what to do. */
import { causedBy, errorForCommand } from '../connection/connection-errors'
import { ConnectionError, type SerfError, TimeoutError } from '../errors'

/** The method that has ended a client. */
export type EndedBy = 'close()' | 'drain()' | 'leave()'

export function clientClosed(addresses: string, by: EndedBy): ConnectionError {
  return new ConnectionError(
    `the client of ${addresses} was ended by ${by}; create another one`,
    'CLOSED',
    addresses,
  )
}

/** @param unfinished The commands and answers that were still in flight. */
export function drainTimedOut(
  addresses: string,
  timeout: number,
  unfinished: readonly string[],
): TimeoutError {
  return new TimeoutError(
    `drain: the client of ${addresses} was closed after ${timeout} ms (the option timeout), before it had finished ` +
      unfinished.join(', '),
  )
}

/** An address to which no connection could be made. */
export interface FailedAddress {
  readonly address: string
  readonly error: SerfError
}

/** A {@link TimeoutError} if the last attempt has timed out, otherwise a {@link ConnectionError}. */
function cannotConnect(message: string, code: string, addresses: string, cause: Error): SerfError {
  return code === 'TIMEOUT'
    ? new TimeoutError(message, { cause })
    : new ConnectionError(message, code, addresses, { cause })
}

export function noAddressAnswers(failed: readonly FailedAddress[]): SerfError {
  const [first, second] = failed
  if (first && !second) return first.error
  const reasons = failed.map(({ address, error }) => `${address} (${error.code})`)
  return cannotConnect(
    `cannot connect to any agent: ${reasons.join(', ')}`,
    failed.at(-1)?.error.code ?? 'CONNECTION_FAILED',
    failed.map(({ address }) => address).join(', '),
    new AggregateError(failed.map(({ error }) => error)),
  )
}

/** The error of a command that has lost its connection before the reply, and is not sent again. */
export function lostInFlight(command: string, onlyReads: boolean, error: ConnectionError): ConnectionError {
  const effect = onlyReads
    ? 'The command is not sent again, because its timeout has passed or the client does not reconnect'
    : 'The command may have been carried out, so check that before you send it again'
  return new ConnectionError(
    `${command}: the connection to ${error.address} was lost before the reply came. ${effect}`,
    error.code,
    error.address,
    causedBy(error.cause),
  )
}

export function retriesFailed(addresses: string, maxRetries: number, cause: SerfError): SerfError {
  return cannotConnect(
    `cannot connect to ${addresses} (${cause.code}): gave up, because the option maxRetries is ${maxRetries}`,
    cause.code,
    addresses,
    cause,
  )
}

/**
 * @param wasSent Whether the command was already sent, over a connection that was then lost.
 * @param cause Why there is no connection; `undefined` if the first attempt to connect has had no answer yet.
 */
export function noConnectionInTime(
  command: string,
  addresses: string,
  timeout: number,
  wasSent: boolean,
  cause: SerfError | undefined,
): SerfError {
  const what = wasSent
    ? 'no reply, because the connection was lost, and a new connection to'
    : 'not sent, because the connection to'
  const isSilent = cause === undefined || cause instanceof TimeoutError
  const why = !isSilent
    ? `: ${cause.code}`
    : ': nothing answers there. Is that agent stopped or overloaded, is it the port of another service, ' +
      'or is a firewall in between?'
  const message = `${what} ${addresses} could not be made within ${timeout} ms (the option timeout)${why}`
  return errorForCommand(command, new TimeoutError(message, causedBy(cause)), { sent: wasSent })
}

/** The client is connected, but the command had to wait too long for earlier commands. */
export function queuedTooLong(command: string, timeout: number): SerfError {
  const message =
    `not sent within ${timeout} ms (the option timeout), because the agent was busy with earlier commands of this ` +
    `client. Raise the option timeout if those commands take longer`
  return errorForCommand(command, new TimeoutError(message), { sent: false })
}

/** @param waited How long the command had waited for earlier commands before it was sent, in ms. */
export function noReplyAfterWait({ message }: TimeoutError, waited: number): TimeoutError {
  return new TimeoutError(
    `${message}. Before it was sent, the command had waited ${Math.round(waited)} ms ` +
      'for earlier commands of this client',
  )
}

export function agentSilent(address: string, duration: number): TimeoutError {
  return new TimeoutError(
    `${address} has sent nothing for ${Math.round(duration)} ms, although a command waited for its reply`,
  )
}
