import { html, type TemplateResult } from 'lit-html'
import type { ShownMember } from '../state'
import { choice, toggle } from './choices'
import { naturally, numberOf, visible } from './text'
import { toolbar } from './toolbar'

/** A tag with more values tells members apart, and does not group them. */
const MOST_VALUES = 12

export const tagsOf = ({ tags }: ShownMember): string[] =>
  Object.entries(tags)
    .map(([name, value]) => `${name}=${value}`)
    .sort()

/** For each tag, how many members have each of its values. */
export function countTags(members: readonly ShownMember[]): Map<string, Map<string, number>> {
  const tags = new Map<string, Map<string, number>>()
  for (const member of members)
    for (const [name, value] of Object.entries(member.tags)) {
      const counts = tags.get(name) ?? new Map<string, number>()
      tags.set(name, counts.set(value, (counts.get(value) ?? 0) + 1))
    }
  return tags
}

/**
 * How many of the shown members have each value of a tag, such as each version during a deploy. A click filters.
 * Members that have left count only if the user has chosen them, or else a finished rollout would look half done.
 */
export function tagCounts(shown: readonly ShownMember[], all: readonly ShownMember[]): TemplateResult {
  const ofAll = countTags(all)
  /** A tag groups the members if some of them have the same value, but not all. */
  const isGrouping = (name: string) =>
    [...(ofAll.get(name)?.values() ?? [])].some((count) => count > 1 && count < all.length)
  const counted = shown.filter(({ status }) => status !== 'left' || choice('status') === 'left')
  const groups = [...countTags(counted)]
    .filter(([name, counts]) => counts.size <= MOST_VALUES && isGrouping(name))
    .sort(([a, ofA], [b, ofB]) => ofA.size - ofB.size || naturally(a, b))
  return toolbar(
    'row tag-counts',
    'Shown members by tag',
    groups.map(
      ([name, counts]) =>
        html`<span>
          <small>${visible(name)}</small>
          ${[...counts]
            .sort(([a, ofA], [b, ofB]) => ofB - ofA || naturally(a, b))
            .map(([value, count]) =>
              toggle(
                'tag',
                `${name}=${value}`,
                html`<bdi>${visible(value)}</bdi> <small>${numberOf(count)}</small>`,
                true,
              ),
            )}
        </span>`,
    ),
  )
}
