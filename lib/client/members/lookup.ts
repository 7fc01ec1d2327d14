import * as dns from 'node:dns'
import { promisify } from 'node:util'
import { firstValueFrom, type Observable } from 'rxjs'
import { SerfError } from '../../errors'
import { addressesOf, hostOf } from './host-names'
import type { Members } from './known-members'

type Options = dns.LookupOptions | number | null | undefined
type Callback = (error: Error | null, address?: string | dns.LookupAddress[], family?: number) => void
type Lookup = (hostname: unknown, options: Options | Callback, callback?: Callback) => unknown

/** Node's own function, read before a program can replace `dns.lookup` with ours. */
const lookupOfNode = dns.lookup as Lookup

/** Returns a function like Node's `dns.lookup` that finds members by host name, and passes all other names to Node. */
export function lookupOf(members$: Observable<Members>): typeof dns.lookup {
  const lookup: Lookup = (hostname, ...rest) => {
    const host = typeof hostname === 'string' ? hostOf(hostname) : undefined
    if (host === undefined) return lookupOfNode(hostname, ...rest)
    checkAsNodeDoes(rest)
    const [given, callback] = (typeof rest[0] === 'function' ? [{}, rest[0]] : rest) as [Options, Callback]
    const options = typeof given === 'number' ? { family: given } : (given ?? {})
    const answer = (members: Members): void => {
      const found = selected(shuffled(addressesOf(host, members)), options)
      const [first] = found
      if (!first) callback(notFound(String(hostname)))
      else if (options.all) callback(null, found)
      else callback(null, first.address, first.family)
    }
    // Because of the promise, `callback` is never called before `lookup` has returned, as in Node.
    void firstValueFrom(members$).then(answer, callback)
    return undefined
  }
  const promised = (hostname: string, options: Options): Promise<unknown> =>
    new Promise((resolve, reject) => {
      lookup(hostname, options, (error, address, family) => {
        if (error) reject(error)
        else resolve(Array.isArray(address) ? address : { address, family })
      })
    })
  return Object.assign(lookup, { [promisify.custom]: promised }) as unknown as typeof dns.lookup
}

/** Node checks its arguments first, and then resolves an IP address without asking anybody. Source: lib/dns.js. */
function checkAsNodeDoes(given: readonly unknown[]): void {
  const silent = given.map((each) => (typeof each === 'function' ? () => undefined : each))
  lookupOfNode('127.0.0.1', ...(silent as [Options, Callback]))
}

/** Applies the options `family` (0 selects both), `order` and `verbatim`, and returns the addresses as Node does. */
// eslint-disable-next-line @typescript-eslint/no-deprecated -- Node's own `lookup` still follows `verbatim`
function selected(addresses: string[], { family, order, verbatim }: dns.LookupOptions): dns.LookupAddress[] {
  const wanted = Number(String(family ?? 0).replace('IPv', ''))
  const found = addresses
    .map((address) => ({ address, family: address.includes(':') ? 6 : 4 }))
    .filter((each) => wanted === 0 || each.family === wanted)
  if (order === 'ipv6first') return found.sort((a, b) => b.family - a.family)
  const ipv4First = order ? order === 'ipv4first' : verbatim === false
  return ipv4First ? found.sort((a, b) => a.family - b.family) : found
}

/** Returns the addresses in random order, so that the load spreads (Fisher and Yates). */
function shuffled(addresses: readonly string[]): string[] {
  const result: string[] = []
  for (const address of addresses) {
    const place = Math.floor(Math.random() * (result.length + 1))
    result.push(result[place] ?? address)
    result[place] = address
  }
  return result
}

function notFound(hostname: string): SerfError {
  const error = new SerfError(
    `getaddrinfo ENOTFOUND ${hostname}: no alive member has this name (NODE.node.serf) or tag (VALUE.TAG.serf)`,
    'ENOTFOUND',
  )
  return Object.assign(error, { hostname, syscall: 'getaddrinfo' })
}
