/** Makes the methods of a client or connection notice ignored arguments, and results that nobody uses. */
import type { Observable } from 'rxjs'
import { isPattern, isPlainObject } from '../support/arguments'
import { Command } from '../support/command'
import { methodNamed } from '../support/unsent'
import { warnOnce } from '../support/warning'

type Method = (...given: unknown[]) => Observable<unknown>

/** The names of the methods of `T` that return an Observable. */
type CommandName<T> = {
  [K in keyof T]: T[K] extends (...given: never) => Observable<unknown> ? K : never
}[keyof T]

/** The parameters of each method, as in `'name, payload'`. With `...` at the start, it takes any number. */
export type Signatures<T> = Record<CommandName<T>, string>

/** What somebody wants who passes an argument to one of these methods. */
const INSTEAD: Readonly<Record<string, string>> = {
  members: 'To select members, write membersFiltered({ name, status, tags })',
  leave: 'It ends the agent that you are connected to. To remove another node, write forceLeave(node)',
  stats: 'It describes the agent that you are connected to',
  self: 'To get another member, write membersFiltered({ name })',
}

/** Replaces these methods of `target` with ones that check how they are called. */
export function guardCommands<T extends object>(target: T, signatures: Partial<Signatures<T>>): void {
  const methods = target as Record<string, Method>
  for (const [name, parameters] of Object.entries(signatures as Record<string, string>))
    methods[name] = guarded(name, parameters, methods[name] as Method)
}

function guarded(name: string, parameters: string, method: Method): Method {
  const count = parameters.startsWith('...') ? Infinity : (parameters.match(/\w+/g)?.length ?? 0)
  const known = methodNamed(name)
  return (...given) => {
    if (given.length > count || typeof given.at(-1) === 'function')
      refuseIgnored(name, parameters, count, given)
    const command = Command.of(known, method(...given))
    return given.length === 2 && isSignal(given) ? command.expectSubscription() : command
  }
}

function refuseIgnored(name: string, parameters: string, count: number, given: readonly unknown[]): void {
  // As a callback of `switchMap` or of an array's `map`, a method gets a value and its index.
  if (typeof given[1] === 'number') return
  const call = `${name}(${parameters})`
  if (given.some((each) => typeof each === 'function'))
    throw new TypeError(
      `${name} takes no callback: write ${call}.subscribe(callback), or await firstValueFrom(${call})`,
    )
  // `leave(member)` would end the wrong agent.
  const isMemberToLeave = name === 'leave' && 'addr' in Object(given[0])
  if (count === 0 && (looksIntended(given[0]) || isMemberToLeave))
    throw new TypeError(`${name} takes no arguments. ${INSTEAD[name] ?? `Write ${call}`}`)
  if (count > 0 && given.slice(count).some((each) => looksIntended(each) || isPlainObject(each)))
    throw new TypeError(`${name} has got too many arguments: write ${call}`)
}

/** A name or a filter. Other values do no harm, such as the result of an earlier command that `then` passes on. */
function looksIntended(value: unknown): boolean {
  if (!Array.isArray(value) && !isPlainObject(value)) return typeof value === 'string' || isPattern(value)
  const entries = Object.entries(value).filter(([, each]) => each !== undefined)
  return entries.length > 0 && entries.every(isCriterion)
}

/** Whether a filter could have this entry. Results also have numbers, bytes or other objects. */
const isCriterion = ([key, value]: [string, unknown]): boolean =>
  /^(status|tags?)$/i.test(key) || ['string', 'boolean'].includes(typeof value) || isPattern(value)

/** Whether these are the arguments of `process.on('SIGTERM', client.drain)`, which subscribes to nothing. */
const isSignal = ([name, number]: readonly unknown[]): boolean =>
  typeof number === 'number' && typeof name === 'string' && name.startsWith('SIG')

/** For `close`, which must close whatever it is given. */
export const warningOfCallback =
  (close: () => void) =>
  (...given: unknown[]): void => {
    if (typeof given[0] === 'function')
      warnOnce('close() takes no callback. It has finished when it returns.')
    close()
  }
