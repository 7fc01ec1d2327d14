import { EMPTY, filter, map, mergeMap, type Observable, of, switchMap, toArray } from 'rxjs'
import { checkInteger, checkMilliseconds, checkNonEmpty, withDefaults } from '../../support/arguments'
import type { Member } from '../../members/member'
import type { Run, Steps } from '../../protocol/call'
import { getCoordinateCall, statsCall } from '../../protocol/calls/agent'
import { membersCall } from '../../protocol/calls/members'
import { type Coordinate, rtt } from '../../members/rtt'

/** A member and its estimated round-trip time. */
export interface Neighbour {
  member: Member
  /** Milliseconds, estimated from coordinates. */
  rtt: number
}

/** Which members `nearest` emits, and from where it measures. */
export interface NearestOptions {
  /** The maximum number of members, at least 1. Default: all. */
  count?: number | undefined
  /** The longest round trip, in ms. Default: no limit. */
  within?: number | undefined
  /** The node to measure from. Default: the agent's own. */
  from?: string | undefined
}

const DEFAULTS = { count: Infinity, within: Infinity, from: undefined }

/** How many coordinates are requested at the same time. A higher number would delay the client's other commands. */
const CONCURRENT_REQUESTS = 64

/** See `Client.nearest`. */
export function nearestOf(options: number | NearestOptions = {}): Steps<Neighbour[]> {
  const given = typeof options === 'number' ? { count: options } : options
  const { count, within, from } = withDefaults(given, DEFAULTS, 'the options of nearest')
  if (count !== Infinity) checkInteger(count, 1, Number.MAX_SAFE_INTEGER, 'the count of nearest')
  if (within !== Infinity) checkMilliseconds(within, 0, 'the option within')
  if (from !== undefined) checkNonEmpty(from, 'the option from')
  return (run) => {
    const name$ = from === undefined ? run(statsCall()).pipe(map(({ agent }) => agent.name)) : of(from)
    return name$.pipe(
      switchMap((name) => run(getCoordinateCall(name))),
      switchMap((origin) => (origin ? aliveNeighbours(run, origin) : EMPTY)),
      filter((neighbour) => neighbour.rtt <= within),
      toArray(),
      map((neighbours) =>
        neighbours.sort((a, b) => a.rtt - b.rtt || (a.member.name < b.member.name ? -1 : 1)).slice(0, count),
      ),
    )
  }
}

/** The alive members that have a coordinate, in any order. */
const aliveNeighbours = (run: Run, origin: Coordinate): Observable<Neighbour> =>
  run(membersCall()).pipe(
    mergeMap((members) => members.filter(({ status }) => status === 'alive')),
    mergeMap(
      (member) =>
        run(getCoordinateCall(member.name)).pipe(
          filter((coordinate) => coordinate !== null),
          map((coordinate) => ({ member, rtt: rtt(origin, coordinate) })),
        ),
      CONCURRENT_REQUESTS,
    ),
  )
