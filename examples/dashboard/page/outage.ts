import { html, nothing } from 'lit-html'
import type { ShownMember } from '../state'
import { countTags } from './tags'
import { numberOf, visible } from './text'

/** Fewer members than this have a tag in common by chance. */
const LEAST_MEMBERS = 3
/** Not all of them need to have the tag, because a large cluster always has a few other failures. */
const LEAST_SHARE = 0.8

/** Where an outage is, as in `of 2,000, all in zone eu-west-1b`. */
export function outage(down: readonly ShownMember[], members: readonly ShownMember[]): unknown {
  if (down.length < LEAST_MEMBERS) return nothing
  const alive = members.filter(({ status }) => status === 'alive')
  const ofAlive = countTags(alive)
  // A tag that most of the alive members have too, such as the current version, explains nothing.
  const [place] = [...countTags(down)]
    .flatMap(([tag, counts]) =>
      Array.from(counts, ([value, count]) => ({
        tag,
        value,
        count,
        spared: ofAlive.get(tag)?.get(value) ?? 0,
      })),
    )
    .filter(({ count, spared }) => count >= LEAST_SHARE * down.length && spared < alive.length / 2)
    .sort((a, b) => a.spared - b.spared || b.count - a.count)
  const where =
    place &&
    html`, ${place.count === down.length ? 'all' : `${numberOf(place.count)} of them`} in
      <b>${visible(`${place.tag} ${place.value}`)}</b>`
  const total = members.filter(({ status }) => status !== 'left').length
  return html`<span class="where">of ${numberOf(total)}${where}</span>`
}
