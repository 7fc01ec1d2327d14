import { concatMap, map, type OperatorFunction, pairwise, pipe, startWith } from 'rxjs'
import type { Member } from './member'

/** How a member differs from the previous map. `previous` is the member before the update. */
export type MemberChange<M extends Member = Member> =
  | { type: 'added'; member: M; previous?: undefined }
  | { type: 'updated'; member: M; previous: M }
  | { type: 'removed'; member: M; previous?: undefined }

/**
 * Compares each map with the previous one, and emits a value for each member that has changed. Each subscriber starts
 * with no members, so everyone in the first map is `added`. For later maps, the removed members come first, then the
 * updated ones (another object under the same name), then the added ones. Applying all changes in order gives you the
 * map. Members keep any fields that you have added. It ends when its source does.
 * @example
 * membership()
 *   .pipe(memberChanges())
 *   .subscribe(({ type, member }) => console.log(type, member.name, member.status))
 */
export function memberChanges<M extends Member = Member>(): OperatorFunction<
  ReadonlyMap<string, M>,
  MemberChange<M>
> {
  return pipe(
    map((members: ReadonlyMap<string, M>) => {
      if (Array.isArray(members)) throw new TypeError('memberChanges follows membership(), not members()')
      // A copy, because a source such as `scan` may emit the same Map again after it has changed it.
      return new Map(members)
    }),
    startWith<ReadonlyMap<string, M>>(new Map()),
    pairwise(),
    // A subscriber may cause the next map while it handles a change. `concatMap` first emits the rest of this map.
    concatMap(([previous, members]) => changesBetween(previous, members)),
  )
}

function changesBetween<M extends Member>(
  previous: ReadonlyMap<string, M>,
  members: ReadonlyMap<string, M>,
): MemberChange<M>[] {
  const removed: MemberChange<M>[] = []
  const updated: MemberChange<M>[] = []
  const added: MemberChange<M>[] = []
  for (const [name, member] of previous) if (!members.has(name)) removed.push({ type: 'removed', member })
  for (const [name, member] of members) {
    const before = previous.get(name)
    if (before === undefined) added.push({ type: 'added', member })
    else if (before !== member) updated.push({ type: 'updated', member, previous: before })
  }
  return [...removed, ...updated, ...added]
}
