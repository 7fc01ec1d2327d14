import { distinctUntilChanged, map, type OperatorFunction, pipe } from 'rxjs'
import type { Member } from './member'
import { type MemberCriteria, memberTest } from './member-criteria'

/**
 * Selects members from the maps of `membership()`. Emits the first selection, even if it is empty, and then a new map
 * whenever the selection has changed: a member was added or removed, or is another object. A change of other members
 * emits nothing. Each subscriber has its own state. Completes, errors and unsubscribes with its source; errors if your
 * function throws. Members keep the fields that you have added to them.
 * @param criteria The properties that a member must have, or a function that returns whether to select a member. `{}`
 *   selects all members.
 * @throws TypeError at the call for a criterion or a status that does not exist.
 * @example
 * membership()
 *   .pipe(filterMembers({ status: 'alive', tags: { role: 'web' } }))
 *   .subscribe((web) => console.log([...web.keys()]))
 */
export function filterMembers<M extends Member = Member>(
  criteria: MemberCriteria | ((member: NoInfer<M>) => boolean),
): OperatorFunction<ReadonlyMap<string, M>, ReadonlyMap<string, M>> {
  const selects = memberTest<M>(criteria)
  return pipe(
    map((members: ReadonlyMap<string, M>) => {
      if (Array.isArray(members))
        throw new TypeError('filterMembers selects from membership(). For members(), use membersFiltered()')
      return new Map([...members].filter(([, member]) => selects(member)))
    }),
    distinctUntilChanged<ReadonlyMap<string, M>>(sameObjects),
  )
}

/** Whether two maps have the same objects under the same names. */
export function sameObjects(a: ReadonlyMap<string, Member>, b: ReadonlyMap<string, Member>): boolean {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const [name, member] of a) if (b.get(name) !== member) return false
  return true
}
