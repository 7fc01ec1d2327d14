import * as dns from 'node:dns'
import { isIP } from 'node:net'
import { promisify } from 'node:util'
import { firstValueFrom, type Observable } from 'rxjs'
import { SerfError } from '../../errors'
import { hostOf, type Hosts } from './host-names'

/** Node's own function, read before a program can replace `dns.lookup` with ours. */
const { lookup: lookupOfNode } = dns

type Options = dns.LookupOptions | number
type Callback = (error: Error | null, address?: string | dns.LookupAddress[], family?: number) => void

/**
 * Returns a function like `dns.lookup` of Node that finds members by host name, and passes all other names to Node. For
 * members, only the options `all` and `family` have an effect.
 */
export function lookupOf(hosts$: Observable<Hosts>): typeof dns.lookup {
  const lookup = (hostname: string, ...rest: [Callback] | [Options, Callback]): void => {
    const host = hostOf(hostname)
    if (host === undefined) {
      lookupOfNode(hostname, ...(rest as [dns.LookupOptions, Callback]))
      return
    }
    const [options, callback] = rest.length === 1 ? [{}, rest[0]] : rest
    const { all, family } = typeof options === 'number' ? { family: options } : options
    const answer = (hosts: Hosts): void => {
      const found = ofFamily(shuffled(hosts.get(host) ?? []), family)
      const [first] = found
      if (!first) callback(notFound(hostname))
      else if (all) callback(null, found)
      else callback(null, first.address, first.family)
    }
    // Because of the promise, `callback` is never called before `lookup` has returned, as in Node.
    void firstValueFrom(hosts$).then(answer, callback)
  }
  const promised = (hostname: string, options: dns.LookupOptions = {}): Promise<unknown> =>
    new Promise((resolve, reject) => {
      lookup(hostname, options, (error, address, family) => {
        if (error) reject(error)
        else resolve(options.all ? address : { address, family })
      })
    })
  return Object.assign(lookup, { [promisify.custom]: promised }) as unknown as typeof dns.lookup
}

/** Selects the addresses of one family (0 selects both), and returns them as Node does. */
function ofFamily(addresses: string[], family: dns.LookupOptions['family'] = 0): dns.LookupAddress[] {
  const wanted = Number(String(family).replace('IPv', ''))
  return addresses
    .map((address) => ({ address, family: isIP(address) }))
    .filter((each) => wanted === 0 || each.family === wanted)
}

/** Returns the addresses in random order, so that the load spreads. */
const shuffled = (addresses: readonly string[]): string[] =>
  addresses
    .map((address) => ({ address, place: Math.random() }))
    .sort((a, b) => a.place - b.place)
    .map(({ address }) => address)

function notFound(hostname: string): SerfError {
  const error = new SerfError(
    `getaddrinfo ENOTFOUND ${hostname}: no alive member has this name (NODE.node.serf) or tag (VALUE.TAG.serf)`,
    'ENOTFOUND',
  )
  return Object.assign(error, { hostname })
}
