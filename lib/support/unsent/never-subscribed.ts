/** Tracks the commands that nobody has subscribed to, so that the program gets a warning. */
import { processState } from './exit-hook'
import { CHANGES } from './unsent-changes'
import { methodOf, neverSubscribed } from './unsent-warnings'
import { warnOnce } from '../warning'

/** How long a command with an effect may still be subscribed after `await`, in ms. */
const AFTER_AWAIT = 1_000
/** How long a query's answers may wait to be subscribed, in ms. */
const AFTER_QUERY = 5_000

const WITH_EFFECT = new Set([...Array.from(CHANGES, methodOf), 'keepTags', 'drain', 'respond'])

/** One call of a method. The commands that `pipe` makes from it share this object, and so do a query's answers. */
export interface MethodCall {
  readonly method: string
  subscribed?: true
  /** Whether it is counted in `expected`. */
  isExpected?: true
  timer?: NodeJS.Timeout
}

export function onCreated({ method }: MethodCall): void {
  processState().created = method
}

export function onSubscribed(call: MethodCall): void {
  if (call.subscribed) return
  call.subscribed = processState().subscribed = true
  if (call.isExpected) count(call, -1)
  if (call.timer) clearTimeout(call.timer)
}

export function onAwaited(call: MethodCall): void {
  expectBeforeExit(call)
  if (WITH_EFFECT.has(call.method)) expectWithin(AFTER_AWAIT, call)
}

export const onAnswerCreated = (call: MethodCall): void => expectWithin(AFTER_QUERY, call)

export function expectBeforeExit(call: MethodCall): void {
  if (call.subscribed || call.isExpected) return
  call.isExpected = true
  count(call, 1)
}

function count({ method }: MethodCall, change: number): void {
  const { expected } = processState()
  expected.set(method, (expected.get(method) ?? 0) + change)
}

function expectWithin(delay: number, call: MethodCall): void {
  if (call.subscribed || call.timer) return
  call.timer = setTimeout(() => warnOnce(neverSubscribed(call.method)), delay)
  // In jsdom, a timer is a number.
  ;(call.timer as Partial<NodeJS.Timeout>).unref?.()
}
