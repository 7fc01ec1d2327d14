import type { ShownMember } from '../state'
import { tagsOf } from './tags'

/**
 * Splits the text of the member filter into exact tags and other words. A value may have spaces and commas, so the
 * longest tag that a member has wins: `team=data platform` is one tag, but `role=web us` is a tag and a word.
 */
export function tagsAndWords(
  text: string,
  members: readonly ShownMember[],
): [tags: string[], words: string[]] {
  const known = text.includes('=') ? [...new Set(members.flatMap(tagsOf))] : []
  const parts: string[] = []
  let rest = text.replace(/\s*=\s*/g, '=').trim()
  while (rest !== '') {
    const tags = known.filter((tag) => rest.startsWith(tag) && /^[\s,]?$/.test(rest.charAt(tag.length)))
    const [part = ''] = tags.length > 0 ? tags.sort((a, b) => b.length - a.length) : rest.split(/\s/)
    parts.push(part)
    rest = rest.slice(part.length).replace(/^[\s,]+/, '')
  }
  const isTag = (part: string) => /^[^=]+=./.test(part)
  return [parts.filter(isTag), parts.filter((part) => !isTag(part))]
}
