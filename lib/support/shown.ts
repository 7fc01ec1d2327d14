/** Formats values for messages, without their secrets. */
import { isPattern, isPlainObject, isSubscribable, isSubscription } from './type-guards'

/** A value for an error message: a string in quotes, so that "7373" differs from 7373; no contents of objects. */
export function shown(value: unknown): string {
  if (typeof value === 'string') {
    const text = value.includes('://') ? withoutKey(value) : value
    return JSON.stringify(text.length > 100 ? `${text.slice(0, 100)}…` : text)
  }
  if (typeof value === 'bigint') return `${value}n`
  if (Array.isArray(value)) return 'an array'
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  if (isSubscribable(value)) return 'an Observable'
  if (isSubscription(value)) return 'a Subscription'
  if (isPattern(value)) return 'a RegExp'
  return isPlainObject(value) ? 'an object' : Object.prototype.toString.call(value)
}

/** Leaves out the parts of a URL in which other clients take a key. The key itself may have a `/` or an `@`. */
export function withoutKey(address: string): string {
  const at = address.lastIndexOf('@')
  const query = address.search(/[?#]/)
  const start = at < 0 ? '' : `${/^\s*\w+:\/\//.exec(address)?.[0] ?? ''}…@`
  return start + (query < 0 ? address.slice(at + 1) : `${address.slice(at + 1, query)}?…`)
}
