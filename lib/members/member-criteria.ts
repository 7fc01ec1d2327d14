import {
  checkExactName,
  checkOneOf,
  checkOptions,
  isPattern,
  isPlainObject,
  shown,
  textMatcher,
} from '../support/arguments'
import { type Member, MEMBER_STATUSES, type MemberStatus } from './member'

/**
 * The properties that a member must have, all at once. A string must be equal to the member's value. A RegExp must
 * match somewhere in it, and its `g` flag has no effect.
 */
export interface MemberCriteria {
  name?: string | RegExp | undefined
  /** The member's status, or an array of statuses to accept. */
  status?: MemberStatus | readonly MemberStatus[] | undefined
  /** A tag that the member does not have never matches, not even `''` or `/(?:)/`. */
  tags?: Record<string, string | RegExp> | undefined
}

type MemberTest = (member: Member) => boolean

/** Returns a function that checks a member. Later changes of the criteria have no effect on it. */
export function memberTest<M extends Member>(
  criteria: MemberCriteria | ((member: M) => boolean),
): (member: M) => boolean {
  if (typeof criteria === 'function') return criteria
  if (isPattern(criteria)) {
    throw new TypeError(`filterMembers: say what is to match, as in { name: ${String(criteria)} }`)
  }
  const known = { name: true, status: true, tags: true }
  const { name, status, tags = {} } = checkOptions(criteria, known, 'the criteria of filterMembers')
  const tests = tagTests(tags)
  if (name !== undefined) {
    if (typeof name === 'string')
      checkExactName(name, 'filterMembers', 'Write a RegExp, as in { name: /^web-/ }')
    const matches = textMatcher(name, 'filterMembers: the name')
    tests.push((member) => matches(member.name))
  }
  if (status !== undefined) {
    const statuses = [status].flat().map((one) => checkOneOf(one, MEMBER_STATUSES, 'filterMembers: a status'))
    tests.push((member) => statuses.includes(member.status))
  }
  return (member) => tests.every((test) => test(member))
}

function tagTests(tags: Record<string, string | RegExp | undefined>): MemberTest[] {
  // Without this check, a Map would count as an object without tags, and would select all members.
  if (!isPlainObject(tags)) {
    throw new TypeError(`filterMembers: tags must be a plain object, not ${shown(tags)}`)
  }
  return Object.entries(tags).flatMap(([key, wanted]) => {
    if (wanted === undefined) return []
    const matches = textMatcher(wanted, `filterMembers: the tag ${shown(key)}`)
    return [({ tags: own }: Member) => Object.hasOwn(own, key) && matches(own[key] ?? '')]
  })
}
