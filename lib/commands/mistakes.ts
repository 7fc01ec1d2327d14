/** Makes the methods of a client or connection refuse callbacks, and notice results that nobody uses. */
import type { Observable } from 'rxjs'
import { isPlainObject } from '../support/type-guards'
import { TrackedObservable } from '../support/unsent/tracked-observable'
import { onAwaited } from '../support/unsent/never-subscribed'

type Method = (...given: unknown[]) => Observable<unknown>

/** The names of the methods of `T` that return an Observable. */
type CommandName<T> = {
  [K in keyof T]: T[K] extends (...given: never) => Observable<unknown> ? K : never
}[keyof T]

/** The parameters of each method, as in `'name, payload'`. With `...` at the start, it takes any number. */
export type Signatures<T> = Record<CommandName<T>, string>

/** What somebody wants who passes members to one of these methods. */
const INSTEAD: Readonly<Record<string, string>> = {
  members: 'To select members, write membersFiltered({ name, status, tags })',
  leave: 'It ends the agent that you are connected to. To remove another node, write forceLeave(node)',
}

/** Replaces these methods of `target` with ones that check how they are called. */
export function guardCommands<T extends object>(target: T, signatures: Partial<Signatures<T>>): void {
  const methods = target as Record<string, Method>
  for (const [name, parameters] of Object.entries(signatures as Record<string, string>))
    methods[name] = guarded(name, parameters, methods[name] as Method)
}

function guarded(name: string, parameters: string, method: Method): Method {
  const count = parameters.startsWith('...') ? Infinity : (parameters.match(/\w+/g)?.length ?? 0)
  const usage = `${name}(${parameters})`
  const instead = INSTEAD[name]
  return (...given) => {
    const last = given.findLastIndex((each) => each !== undefined)
    if (typeof given[last] === 'function' && last <= count)
      throw new TypeError(
        `${name} takes no callback: write ${usage}.subscribe(callback), or await firstValueFrom(${usage})`,
      )
    if (instead && selectsMembers(name, given)) throw new TypeError(`${name} takes no arguments. ${instead}`)
    const call = { method: name }
    // `process.on('SIGTERM', client.drain)` passes the signal and its number, and subscribes to nothing.
    if (typeof given[1] === 'number' && isSignal(given[0])) onAwaited(call)
    return TrackedObservable.of(call, method(...given))
  }
}

/** Frameworks and operators pass several arguments, so only a single one counts, or those of `forceLeave`. */
function selectsMembers(method: string, [first, ...more]: readonly unknown[]): boolean {
  if (more.some((each) => each !== undefined) && !(isPlainObject(more[0]) && 'prune' in more[0])) return false
  if (typeof first === 'string') return !isSignal(first)
  if (!isPlainObject(first)) return false
  // `then` may pass on an event, the stats or a member. But `leave(member)` would end the wrong agent.
  const isResult = 'type' in first || 'agent' in first || (method === 'members' && 'port' in first)
  return !isResult && ['name', 'node', 'status', 'tags'].some((key) => Reflect.get(first, key) !== undefined)
}

const isSignal = (name: unknown): boolean => typeof name === 'string' && /^SIG[A-Z\d]+$/.test(name)
