/** Decides when a command that has sent nothing is a mistake, and warns of it. */
import { nextTurn } from './next-turn'
import { warnAtExit, warnOnce } from './warning'

/** How long a command that looks forgotten may still be subscribed without a warning, in ms. */
const DELAY = 1_000
/** A program may prepare any other command and never need it. These are only made for their effect. */
const WITH_EFFECT = new Set([
  'event',
  'tags',
  'keepTags',
  'join',
  'forceLeave',
  'installKey',
  'useKey',
  'removeKey',
])

/** What is known about one method, for all clients and connections together. */
export interface Method {
  readonly name: string
  readonly hasEffect: boolean
  /** When it was first called; `Infinity` once any call of it has been subscribed. */
  ignoredSince: number | undefined
}

/** One call of a method. The commands that `pipe` makes from it share this object. */
export interface MethodCall {
  readonly method: Method
  subscribed: boolean
}

const methods = new Map<string, Method>()

export function methodNamed(name: string): Method {
  const method = methods.get(name) ?? { name, hasEffect: WITH_EFFECT.has(name), ignoredSince: undefined }
  methods.set(name, method)
  return method
}

/** The calls that should be subscribed at once, each with the timer of its warning. */
const expected = new Map<MethodCall, NodeJS.Timeout>()
/** The latest call, unless any command has been subscribed since. */
let latest: MethodCall | undefined
/** A method with an effect that was subscribed in this turn of the event loop, and so cannot have been sent yet. */
let unwritten: string | undefined
let anySubscribed = false
let watchesExit = false

export function onCreated(call: MethodCall): void {
  if (!watchesExit) process.once('exit', onExit)
  watchesExit = true
  latest = call
  const { method } = call
  if (!method.hasEffect || method.ignoredSince === Infinity) return
  // A service never exits, so a bare `client.event('tick')` is noticed when it comes again.
  method.ignoredSince ??= Date.now()
  if (Date.now() - method.ignoredSince > DELAY) expectSubscription(call)
}

export function onSubscribed(call: MethodCall): void {
  call.subscribed = anySubscribed = true
  latest = undefined
  if (expected.size > 0) {
    clearTimeout(expected.get(call))
    expected.delete(call)
  }
  const { method } = call
  if (!method.hasEffect) return
  method.ignoredSince = Infinity
  if (unwritten === undefined) nextTurn(() => (unwritten = undefined))
  unwritten = method.name
}

/** Warns unless the call is subscribed within a second. */
export function expectSubscription(call: MethodCall): void {
  if (call.subscribed || expected.has(call)) return
  const timer = setTimeout(() => {
    expected.delete(call)
    warnOnce(neverSubscribed(call))
  }, DELAY)
  expected.set(call, timer)
  // In jsdom, a timer is a number.
  ;(timer as Partial<NodeJS.Timeout>).unref?.()
}

function onExit(status: number): void {
  for (const call of expected.keys()) warnAtExit(neverSubscribed(call))
  if (status !== 0) return
  if (latest && (!anySubscribed || latest.method.hasEffect)) warnAtExit(neverSubscribed(latest))
  if (unwritten !== undefined)
    warnAtExit(
      `${unwritten}() was not sent, because the process has exited first. Write ${awaited(unwritten)}.`,
    )
}

const awaited = (method: string): string =>
  `await firstValueFrom(${method}(…)), with firstValueFrom from rxjs`

function neverSubscribed({ method: { name } }: MethodCall): string {
  const problem = 'has done nothing, because nobody has subscribed to it'
  if (name.endsWith('$')) return `${name} ${problem}: end its pipeline with .subscribe().`
  return (
    `${name}() ${problem}. It returns an Observable, not a promise. To wait for it, write ${awaited(name)}. ` +
    `To let it run in the background, write ${name}(…).subscribe().`
  )
}
