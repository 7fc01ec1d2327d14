/** A node as Serf lists it. */
export interface Member {
  name: string
  /** The IP address, such as `10.0.0.1` or `fe80::1`. */
  addr: string
  /** The gossip port, not the RPC port. */
  port: number
  tags: Record<string, string>
  status: MemberStatus
  protocolMin: number
  protocolMax: number
  protocolCur: number
  delegateMin: number
  delegateMax: number
  delegateCur: number
}

/**
 * A member's status, in Serf's own words. A `left` member has left gracefully, or was removed with `forceLeave`. A
 * `failed` one does not respond: it has crashed, lost its network, or was stopped without leaving.
 */
export type MemberStatus = 'none' | 'alive' | 'leaving' | 'left' | 'failed'

/** Source: serf 0.9.4, serf/serf.go, `MemberStatus.String`. */
export const MEMBER_STATUSES: readonly MemberStatus[] = ['none', 'alive', 'leaving', 'left', 'failed']

/** Whether two members are equal in all fields. */
export function sameMember(a: Member, b: Member): boolean {
  return (
    a.status === b.status &&
    a.addr === b.addr &&
    a.port === b.port &&
    a.name === b.name &&
    a.protocolMin === b.protocolMin &&
    a.protocolMax === b.protocolMax &&
    a.protocolCur === b.protocolCur &&
    a.delegateMin === b.delegateMin &&
    a.delegateMax === b.delegateMax &&
    a.delegateCur === b.delegateCur &&
    sameTags(a.tags, b.tags)
  )
}

function sameTags(a: Record<string, string>, b: Record<string, string>): boolean {
  const keys = Object.keys(a)
  return (
    keys.length === Object.keys(b).length && keys.every((key) => Object.hasOwn(b, key) && a[key] === b[key])
  )
}
