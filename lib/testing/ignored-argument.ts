import { shown } from '../support/arguments'

/**
 * Refuses an argument that a method would ignore, if its type shows that the caller meant something by it. Other types
 * pass, because a method may be a callback, which gets an index or the context of a test.
 */
export function refuseIgnored(
  argument: unknown,
  type: 'string' | 'number' | 'object' | 'function',
  method: string,
  instead: string,
): void {
  if (typeof argument === type) throw new TypeError(`${method} would ignore ${shown(argument)}: ${instead}`)
}
