import { checkString, textMatcher } from '../support/arguments'
import { shown } from '../support/shown'
import { isPattern, isPlainObject } from '../support/type-guards'

/**
 * Selects a name or the value of a tag. A string is the exact value, a list is any of its values, and a RegExp is a
 * pattern that may match anywhere. Put a value that comes from data into a list: `membersFiltered` and `filterTags`
 * refuse a string that looks like a pattern. They refuse an empty string even in a list. `filterMembers` takes both
 * for values.
 */
export type Selector = string | readonly string[] | RegExp

export const isList = (selector: Selector): selector is readonly string[] => Array.isArray(selector)

export const notASelector = (value: unknown, what: string): TypeError =>
  new TypeError(`${what} must be a string, a list of strings or a RegExp, not ${shown(value)}`)

/** Returns a function that checks a text. */
export function selectorTest(selector: Selector, what: string): (text: string) => boolean {
  if (typeof selector === 'string' || isPattern(selector)) return textMatcher(selector, what)
  if (!isList(selector)) throw notASelector(selector, what)
  const values = new Set(Array.from(selector, (value) => checkString(value, `${what}: each value`)))
  return (text) => values.has(text)
}

/** Refuses `undefined`, because a variable that is not set would otherwise select every member. */
export function tagSelectors(tags: Readonly<Record<string, Selector>>, what: string): [string, Selector][] {
  // A Map would count as an object without tags.
  if (!isPlainObject(tags)) throw new TypeError(`${what} must be a plain object, not ${shown(tags)}`)
  return Object.entries<Selector | undefined>(tags).map(([tag, selector]) => {
    if (selector !== undefined) return [tag, selector]
    throw new TypeError(`${shown(tag)} in ${what} is undefined. To select any value, leave the tag out`)
  })
}
