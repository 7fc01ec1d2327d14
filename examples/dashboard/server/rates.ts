import { kindOf, type Rate, RATE_SECONDS, type ShownEvent } from '../state'

/** How long the rates are kept, in s. */
const KEPT = 300

/** Adds events to the current rate. Only member events have several names, and each of them counts. */
export function ratesWith(before: readonly Rate[], events: readonly ShownEvent[]): Rate[] {
  const second = RATE_SECONDS * Math.floor(Date.now() / 1_000 / RATE_SECONDS)
  const current = { second, member: 0, user: 0, query: 0, ...before.find((rate) => rate.second === second) }
  for (const event of events) {
    const kind = kindOf(event)
    if (kind !== 'gap') current[kind] += event.names.length
  }
  return [...before.filter((rate) => rate.second !== second && rate.second > second - KEPT), current]
}
