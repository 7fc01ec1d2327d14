import { html, nothing, type TemplateResult } from 'lit-html'
import { gossipAddress, type MemberStatus, type ShownMember } from '../state'
import { outcome } from './act'
import { activeFilters, choice, choose, chosen, filterField, hasWords } from './choices'
import { list } from './list'
import { dismissButton } from './member-actions'
import { memberDetails, sinceText } from './member-details'
import { heading } from './panel'
import { tagCounts, tagsOf } from './tags'
import { millisecondsOf, naturally, visible } from './text'
import { toolbar } from './toolbar'
import { tagsAndWords } from './typed-tags'
import type { View } from './view'

/** In the order in which an operator wants to see them. */
export const STATUSES: readonly MemberStatus[] = ['failed', 'unknown', 'leaving', 'alive', 'none', 'left']

interface Column {
  title: string
  rank: (member: ShownMember) => string | number
}

/** By the names that the address of the page has for them. */
const COLUMNS: Readonly<Record<string, Column>> = {
  name: { title: 'Name', rank: ({ name }) => name },
  status: { title: 'Status', rank: ({ status }) => STATUSES.indexOf(status) },
  tags: { title: 'Tags', rank: (member) => tagsOf(member).join() },
  addr: { title: 'Address', rank: gossipAddress },
  roundTrip: { title: 'Round trip', rank: ({ roundTrip = -1 }) => roundTrip },
}

const DAY = 86_400_000 // ms

/** The member that was open in the address of the page, until the list has scrolled to it. */
let linked = choice('open')

export function members(view: View): TemplateResult {
  const { members, events, now } = view
  const [column, direction] = sorting()
  const shown = filtered(members)
    .map((member) => ({ member, rank: COLUMNS[column]?.rank(member) ?? 0 }))
    .sort((a, b) => direction * compare(a.rank, b.rank) || naturally(a.member.name, b.member.name))
    .map(({ member }) => member)
  const failures = new Map<string, number>()
  for (const { type, names, at } of events)
    if (type === 'member-failed' && at > now - DAY)
      for (const name of names) failures.set(name, (failures.get(name) ?? 0) + 1)
  const longestName = members.reduce((longest, { name }) => Math.max(longest, name.length), 12)
  const dismiss =
    choice('status') === 'unknown' && shown.length > 0 ? dismissButton(shown, view.allow) : nothing
  // The Content-Security-Policy allows the property `style`, but not the attribute.
  return html`<section id="members" aria-label="Members" .style=${`--name-length: ${longestName}`}>
    ${heading('Members', view, filterField('members', 'Filter the members by name, address or tag, as in role=web', 'Name, address or tag=value'))}
    ${activeFilters(['status', 'tag', 'members'], shown.length, members.length, dismiss)}
    ${outcome('members')} ${tagCounts(shown, members)}
    ${toolbar(
      'columns',
      'Sort the members',
      Object.entries(COLUMNS).map(([name, { title }]) => {
        const arrow = name === column ? (direction > 0 ? '↑' : '↓') : ''
        const next = name === column && direction > 0 ? `-${name}` : name
        const sort = () => choose('sort', next === 'status' ? '' : next)
        return html`<button tabindex="-1" class=${name} @click=${sort}>${title} ${arrow}</button>`
      }),
    )}
    ${list(
      'members',
      shown,
      ({ name }) => name,
      (member) => row(member, failures.get(member.name) ?? 0, view),
      {
        none: members.length > 0 ? 'No member matches the filters.' : 'No members yet.',
        selection: ['status', 'tag', 'members', 'sort'].flatMap(chosen),
        reach: shown.findIndex(({ name }) => name === choice('open')),
      },
    )}
  </section>`
}

/** `role=web` means exactly this value, as in a query. Any other word can be a part of the name, address or tags. */
function filtered(members: readonly ShownMember[]): ShownMember[] {
  const status = choice('status')
  const [typed, words] = tagsAndWords(choice('members'), members)
  const tags = [...chosen('tag'), ...typed]
  return members.filter(
    (member) =>
      (status === '' || member.status === status) &&
      tags.every((tag) => tagsOf(member).includes(tag)) &&
      (words.length === 0 ||
        hasWords([member.name, gossipAddress(member), ...tagsOf(member)].join(' '), words)),
  )
}

/** In the address of the page, `-name` means by name, descending. */
function sorting(): [column: string, direction: 1 | -1] {
  const [, minus, column = ''] = /^(-?)(\w*)$/.exec(choice('sort')) ?? []
  return Object.hasOwn(COLUMNS, column) ? [column, minus === '-' ? -1 : 1] : ['status', 1]
}

const compare = (a: string | number, b: string | number): number =>
  typeof a === 'number' && typeof b === 'number' ? a - b : naturally(String(a), String(b))

function row(member: ShownMember, failures: number, view: View): TemplateResult {
  const { name, tags, status, roundTrip } = member
  const open = choice('open') === name
  // A member that fails again and again may be alive at the moment.
  const unsteady = failures > 1 ? `failed ${failures}× in a day` : ''
  const note = status === 'alive' ? unsteady : sinceText(member)
  const toggled = ({ currentTarget }: Event & { currentTarget: HTMLDetailsElement }) => {
    if (currentTarget.open) choose('open', name)
    else if (choice('open') === name) choose('open', '')
    if (name === linked) currentTarget.scrollIntoView({ block: 'nearest' })
    linked = ''
  }
  return html`<details class="member" data-status=${status} .open=${open} @toggle=${toggled}>
    <summary tabindex="-1">
      <bdi class="node">${visible(name)}</bdi>
      <span class="status"> <i></i>${status} ${note && html`<small class="since">${note}</small>`} </span>
      <span class="tags">
        ${Object.entries(tags)
          .sort()
          .map(([tag, value]) => html`<bdi><small>${visible(tag)}</small> ${visible(value)}</bdi> `)}
      </span>
      <span class="addr">${gossipAddress(member)}</span>
      <span class="roundTrip">
        ${roundTrip === undefined || name === view.health?.name ? nothing : millisecondsOf(roundTrip)}
      </span>
    </summary>
    ${open ? memberDetails(member, view) : nothing}
  </details>`
}
