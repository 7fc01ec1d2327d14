import { checkNonEmpty } from '../../support/arguments'
import { shown } from '../../support/shown'
import { isBytes, isPlainObject } from '../../support/type-guards'
import type { Call } from '../call'
import { CALL_DEFAULTS, COMMANDS, isCommandName } from '../commands'
import type { Frame } from '../frame'
import { anything } from '../values'
import { wireInteger, type WireValue } from '../writer'

/** A call of any command, which emits whole frames. The reply to an unknown command is expected to have no body. */
export function rawCall(command: string, body?: unknown): Call<Frame> {
  checkNonEmpty(command, 'a command')
  const known = isCommandName(command) ? COMMANDS[command] : undefined
  if (known?.takesBody === false && body !== undefined)
    throw new TypeError(`${command} takes no body: the agent would read it as another request`)
  return {
    ...(known ?? { ...CALL_DEFAULTS, command }),
    // If the body were missing, the agent would take the next request for the body.
    body: body === undefined && known?.takesBody ? {} : wireCopy(body),
    read: anything as Call<Frame>['read'],
    // Only called for replies with several records. That of a query ends with `done`.
    isLast: (record) => (record as { Type?: unknown } | null)?.Type === 'done',
    raw: true,
  }
}

/** Copies a body, and throws if it has a value for which an agent would close the connection. */
function wireCopy(value: unknown): WireValue {
  if (typeof value === 'number' && !Number.isSafeInteger(value))
    throw new RangeError(`Serf accepts only integers, not ${value}; pass integers beyond 2^53 as bigint`)
  if (typeof value === 'bigint' && (value < -(2n ** 63n) || value >= 2n ** 64n))
    throw new RangeError(`Serf accepts integers of up to 64 bits, not ${value}`)
  if (typeof value === 'number' || typeof value === 'bigint') return wireInteger(value)
  if (value === null || ['string', 'boolean', 'undefined'].includes(typeof value)) return value as WireValue
  if (isBytes(value)) return Buffer.from(value)
  if (Array.isArray(value)) return Array.from(value, wireCopy)
  if (isPlainObject(value))
    return Object.fromEntries(Object.entries(value).map(([key, entry]) => [key, wireCopy(entry)]))
  throw new TypeError(`Serf accepts text, numbers, booleans, bytes, arrays and objects, not ${shown(value)}`)
}
