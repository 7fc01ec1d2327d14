/** How a test describes members, and how an agent sends them. */
import { isIP, isIPv4 } from 'node:net'
import {
  checkDictionary,
  checkInteger,
  checkNonEmpty,
  checkOneOf,
  checkString,
  shown,
  withDefaults,
} from '../support/arguments'
import { type Member, MEMBER_STATUSES } from '../members/member'
import { GOSSIP_PORT } from '../protocol/calls/members'
import type { WireValue } from '../protocol/writer'

/** The default values of the `index`th member that a test adds. */
export function defaultMember(index: number): Member {
  return {
    name: `node-${index}`,
    addr: `10.${(index >> 16) & 255}.${(index >> 8) & 255}.${index & 255}`,
    port: GOSSIP_PORT,
    tags: {},
    status: 'alive',
    // The versions of Serf 0.9.4.
    protocolMin: 1,
    protocolMax: 5,
    protocolCur: 2,
    delegateMin: 2,
    delegateMax: 5,
    delegateCur: 5,
  }
}

/**
 * A complete member from the fields that a test gives.
 * @throws TypeError or RangeError for a field that does not exist, or has a value that no member can have.
 */
export function completeMember(given: Partial<Member>, defaults: Member): Member {
  const member = withDefaults(given, defaults, 'a member')
  checkNonEmpty(member.name, 'the name of a member')
  checkOneOf(member.status, MEMBER_STATUSES, 'the status of a member')
  checkInteger(member.port, 0, 65_535, 'the port of a member')
  if (isIP(checkString(member.addr, 'the addr of a member')) === 0) {
    throw new TypeError(`the addr of a member must be an IP address, not ${shown(member.addr)}`)
  }
  return { ...member, tags: checkDictionary(member.tags, 'the tags of a member') }
}

/** The `host:port` at which an agent can join this member. */
export function gossipAddress({ addr, port }: Member): string {
  return isIPv4(addr) ? `${addr}:${port}` : `[${addr}]:${port}`
}

/** Removes the node name from an address and adds the default port: `db-1/10.0.0.1` becomes `10.0.0.1:7946`. */
export function withPort(address: string): string {
  const [host = ''] = address.split('/').slice(-1)
  return /:\d+$/.test(host) ? host : `${host}:${GOSSIP_PORT}`
}

/** Changes our field names into Serf's, which begin with a capital letter. */
export function withSerfNames(fields: object): { [name: string]: WireValue } {
  const entries = Object.entries(fields) as [string, WireValue][]
  return Object.fromEntries(
    entries.map(([name, value]) => [name.charAt(0).toUpperCase() + name.slice(1), value]),
  )
}

/** A member as an agent sends it. */
export function wireMember(member: Member): WireValue {
  return { ...withSerfNames(member), Addr: addressBytes(member.addr) }
}

/** An IP address as 4 or 16 bytes. */
function addressBytes(address: string): Buffer {
  if (isIPv4(address)) return Buffer.from(address.split('.').map(Number))
  // `URL` writes every IPv6 address as groups of hex digits, even one that ends like an IPv4 address.
  const { hostname } = new URL(`http://[${address.replace(/%.*/, '')}]`)
  const [start = [], end = []] = hostname
    .slice(1, -1)
    .split('::')
    .map((part) => part.split(':').filter((group) => group !== ''))
  const zeros = new Array<string>(8 - start.length - end.length).fill('0')
  return Buffer.from([...start, ...zeros, ...end].map((group) => group.padStart(4, '0')).join(''), 'hex')
}
