import { domainToASCII } from 'node:url'
import {
  catchError,
  defer,
  map,
  type Observable,
  of,
  ReplaySubject,
  share,
  take,
  throwIfEmpty,
  timeout,
} from 'rxjs'
import { MAX_TIMEOUT } from '../../support/arguments'
import { after$, type Clock } from '../../support/clock'
import { RpcError, SerfError, TimeoutError } from '../../errors'
import type { Member } from '../../members/member'

/** The addresses of alive members by host name. The names have no `.serf` at their end. */
export type Hosts = ReadonlyMap<string, readonly string[]>

/** How long the members are kept up to date after a lookup, in ms, so that the next lookup needs no new list. */
const KEEP_UP_TO_DATE = 1_000
/** How long a lookup waits for an agent that does not answer, in ms, before it uses the last known members. */
const WAIT_FOR_AGENT = 1_000

/**
 * Emits the current members and completes. Without a connection it emits the last known members, so that a service can
 * finish its requests after its client has ended.
 * @param limit How long the first lookup waits for an agent, in ms; 0 is no limit.
 */
export function currentHosts(
  membership$: Observable<ReadonlyMap<string, Member>>,
  limit: number,
  clock: Clock,
): Observable<Hosts> {
  let members: ReadonlyMap<string, Member> = new Map()
  let latest: Hosts | undefined
  const hosts$ = membership$.pipe(
    map((listed) => {
      // A restarted agent lists only itself until it has rejoined its cluster, which can take longer than
      // `rejoinGrace`.
      members = listed.size > 1 ? listed : new Map([...members, ...listed])
      return (latest = hostsOf(members))
    }),
    share({
      connector: () => new ReplaySubject(1),
      resetOnRefCountZero: () => after$(KEEP_UP_TO_DATE, clock),
    }),
  )
  return defer(() => {
    const known = latest
    return hosts$.pipe(
      take(1),
      timeout({
        first: known ? WAIT_FOR_AGENT : limit || MAX_TIMEOUT,
        with: () => {
          throw new TimeoutError(`no agent has answered within ${limit} ms (the option timeout)`)
        },
      }),
      throwIfEmpty(() => new SerfError('the client has ended; create another one', 'CLOSED')),
      catchError((error: unknown) => {
        if (known && !(error instanceof RpcError)) return of(known)
        throw error
      }),
    )
  })
}

/** `NODE.node` for each alive member, and `VALUE.TAG` for each of its tags, except for a tag called `node`. */
function hostsOf(members: ReadonlyMap<string, Member>): Hosts {
  const hosts = new Map<string, string[]>()
  const add = (value: string, tag: string, address: string): void => {
    const host = asHost(`${value}.${tag}`)
    if (host === '') return
    const addresses = hosts.get(host) ?? []
    addresses.push(address)
    hosts.set(host, addresses)
  }
  for (const { name, tags, status, addr } of members.values()) {
    if (status !== 'alive') continue
    add(name, 'node', addr)
    for (const [tag, value] of Object.entries(tags)) if (tag !== 'node') add(value, tag, addr)
  }
  return hosts
}

/** The part of a host name before `.serf`, or `undefined` if the host name does not end with `.serf`. */
export function hostOf(hostname: string): string | undefined {
  const [, host] = /^(.*)\.serf\.?$/i.exec(hostname) ?? []
  return host === undefined ? undefined : asHost(host)
}

/** The text as a URL has it in a host name: in lower case and punycode. `''` if a host name cannot have this text. */
function asHost(text: string): string {
  if (/[^\w.\u0080-\uffff-]/.test(text)) return ''
  return domainToASCII(`${text}.serf`).slice(0, -'.serf'.length)
}
