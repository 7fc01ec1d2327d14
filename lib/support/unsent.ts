/** Warns of commands that were not sent. docs/internals/edge-cases.md lists the four cases. */
import { nextTurn } from './next-turn'
import { warnAtExit, warnOnce } from './warning'

/** How long a command with an effect may still be subscribed after `await`, in ms. */
const AFTER_AWAIT = 1_000
/** How long a query's answers may wait for their turn, in ms. */
const AFTER_QUERY = 5_000

/** The commands that change something, as the wire names them. */
const CHANGES = new Set([
  'event',
  'tags',
  'join',
  'force-leave',
  'leave',
  'install-key',
  'use-key',
  'remove-key',
])
const methodOf = (command: string): string => command.replace(/-\w/, (end) => end.slice(1).toUpperCase())
const WITH_EFFECT = new Set([...Array.from(CHANGES, methodOf), 'keepTags', 'drain', 'respond'])

/** One call of a method. The commands that `pipe` makes from it share this object, and so do a query's answers. */
export interface MethodCall {
  readonly method: string
  subscribed?: true
  /** Whether it is counted in `expected`. */
  isExpected?: true
  timer?: NodeJS.Timeout
}

/** What all copies of serfx in a process know together. `serfx/handler` is such a copy. */
interface ProcessState {
  /** The method of the latest command. */
  created?: string
  subscribed?: true
  /** For each method, how many calls must be subscribed before the process exits. */
  readonly expected: Map<string, number>
  /** The commands of `CHANGES` that have been subscribed, and not written yet. */
  readonly unwritten: Set<string>
  /** Functions that write what is waiting for an open socket, or warn of what cannot be written yet. */
  readonly writeAtExit: Set<() => void>
}

const STATE = Symbol.for('serfx.unsent')
let known: ProcessState | undefined

function state(): ProcessState {
  return (known ??= (Reflect.get(process, STATE) as ProcessState | undefined) ?? watchExit())
}

function watchExit(): ProcessState {
  const value: ProcessState = { expected: new Map(), unwritten: new Set(), writeAtExit: new Set() }
  Object.defineProperty(process, STATE, { value })
  process.once('exit', (status) => onExit(value, status))
  return value
}

function onExit(
  { created, subscribed, expected, unwritten, writeAtExit }: ProcessState,
  status: number,
): void {
  for (const write of writeAtExit) write()
  for (const [method, count] of expected) if (count > 0) warnAtExit(neverSubscribed(method))
  if (status !== 0) return
  if (created && !subscribed) warnAtExit(neverSubscribed(created))
  for (const command of unwritten) warnAtExit(notWritten(methodOf(command)))
}

export function onCreated({ method }: MethodCall): void {
  state().created = method
}

export function onSubscribed(call: MethodCall): void {
  if (call.subscribed) return
  call.subscribed = state().subscribed = true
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
  const { expected } = state()
  expected.set(method, (expected.get(method) ?? 0) + change)
}

function expectWithin(delay: number, call: MethodCall): void {
  if (call.subscribed || call.timer) return
  call.timer = setTimeout(() => warnOnce(neverSubscribed(call.method)), delay)
  // In jsdom, a timer is a number.
  ;(call.timer as Partial<NodeJS.Timeout>).unref?.()
}

/** Called when a command begins. Returns a function to call at its end, if there is a need. */
export function expectWrite(command: string): (() => void) | undefined {
  if (!CHANGES.has(command)) return undefined
  state().unwritten.add(command)
  // `close()` may end the command just before `process.exit`. Its error is then never printed.
  let isFirstTurn = true
  nextTurn(() => (isFirstTurn = false))
  return () => (isFirstTurn ? nextTurn(() => onWritten(command)) : onWritten(command))
}

/** Like `expectWrite`, for a command that waits before it begins. Returns a function to call when the wait ends. */
export function expectLaterWrite(command: string): () => void {
  const warn = (): void => {
    if (!process.exitCode) warnAtExit(notWritten(methodOf(command)))
  }
  writeAtExit().add(warn)
  return () => writeAtExit().delete(warn)
}

export const onWritten = (command: string): void => void state().unwritten.delete(command)

/** The methods whose commands the program has subscribed to without an `error` callback. */
const unhandled = new Set<string>()

export const onNoErrorCallback = ({ method }: MethodCall): void => void unhandled.add(method)

/**
 * Called when connecting has failed, which Node can report within the first turn. A program that gets this error needs
 * no warning. Without a callback, RxJS only throws it from a timer, and `process.exit` can come first.
 * Source: RxJS, internal/util/reportUnhandledError.ts.
 */
export function onConnectFailed(command: string): void {
  if (!unhandled.has(methodOf(command))) onWritten(command)
}

export const writeAtExit = (): Set<() => void> => state().writeAtExit

const awaited = (method: string): string =>
  `await firstValueFrom(${method}(…)), with firstValueFrom from rxjs`

const notWritten = (method: string): string =>
  `${method}() was not sent, because the process has exited first. Write ${awaited(method)}.`

function neverSubscribed(name: string): string {
  const problem = 'has done nothing, because nobody has subscribed to it'
  if (name.endsWith('$')) return `${name} ${problem}: end its pipeline with .subscribe().`
  return (
    `${name}() ${problem}. It returns an Observable, not a promise. To wait for it, write ${awaited(name)}. ` +
    `To let it run in the background, write ${name}(…).subscribe().`
  )
}
