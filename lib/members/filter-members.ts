import { distinctUntilChanged, map, type OperatorFunction, pipe } from 'rxjs'
import type { Member } from './member'
import { type MemberCriteria, memberTest } from './member-criteria'

/**
 * Selects members from the maps of `membership()`. It emits the first selection, even if that is empty, and then a new
 * map whenever a selected member is added, removed or replaced by another object. Changes to other members emit
 * nothing. Members keep any fields that you have added. Each subscriber has its own state. It ends when its source
 * does, and fails if your function throws.
 * @param criteria The properties that a member must have, or a function that returns whether to select it. `{}` selects
 *   all members.
 * @throws TypeError for an unknown criterion or status.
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
