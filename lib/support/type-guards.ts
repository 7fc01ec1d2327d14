/** Tells what kind of value a program has passed. */
import { types } from 'node:util'
import type { Subscribable, Unsubscribable } from 'rxjs'

// These functions also recognize values from a test runner or `node:vm`, for which `instanceof` returns `false`.
export const { isRegExp: isPattern, isUint8Array: isBytes } = types

/** Like `key in value`, but it does not throw for `null`, `undefined` or another primitive. */
export const hasProperty = (value: unknown, key: PropertyKey): boolean => key in (Object(value) as object)

/** Also recognises an Observable of another copy of RxJS, or of another library. */
export const isSubscribable = (value: unknown): value is Subscribable<unknown> =>
  typeof (value as Partial<Subscribable<unknown>> | null | undefined)?.subscribe === 'function'

/** Also recognises a Subscription of another copy of RxJS. */
export const isSubscription = (value: unknown): boolean =>
  typeof (value as Partial<Unsubscribable> | null | undefined)?.unsubscribe === 'function' &&
  !isSubscribable(value)

/** Check `isSubscribable` first, because a command counts as awaited once its `then` has been read. */
export const isThenable = <R>(value: R | PromiseLike<R>): value is PromiseLike<R> =>
  typeof (Object(value) as Partial<PromiseLike<R>>).then === 'function'

/** Whether the value is an object like `{ a: 1 }`, and not an array or an instance of a class. */
export function isPlainObject(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false
  const prototype: unknown = Object.getPrototypeOf(value)
  // A comparison with `Object.prototype` would fail for objects from a test runner or `node:vm`.
  return prototype === null || Object.getPrototypeOf(prototype) === null
}
