import { html, nothing, type TemplateResult } from 'lit-html'
import { gossipAddress, type ShownMember } from '../state'
import { memberActions } from './member-actions'
import { changeText, minuteOf, timeOf } from './text'
import type { View } from './view'

/** How many events of a member are listed. */
const EVENTS = 10

/** What an open member shows: its address, its latest events, and buttons for what the page may do with it. */
export function memberDetails(member: ShownMember, { events, allow }: View): TemplateResult {
  const { name, status, protocolCur, protocolMin, protocolMax } = member
  const own = events.filter(({ type, names }) => type.startsWith('member-') && names.includes(name))
  return html`<div class="more">
    <p>${gossipAddress(member)} · protocol ${protocolCur} (${protocolMin} to ${protocolMax})</p>
    ${status === 'unknown' ? html`<p>The agent does not list this member, probably because the agent has restarted.</p>` : nothing}
    ${own
      .slice(0, EVENTS)
      .map(
        ({ at, type, change = '' }) => html`<p><time>${timeOf(at)}</time> ${type} ${changeText(change)}</p>`,
      )}
    ${memberActions(member, allow)}
  </div>`
}

/**
 * Serf does not report when a status began, so this says what the dashboard has seen. An unknown member has
 * `lastListed`, and `since` is then the time at which that status began.
 */
export function sinceText({ status, since, sinceAtLeast, lastListed }: ShownMember): string {
  if (status === 'alive') return ''
  if (lastListed?.status === 'alive') return `last seen alive ${minuteOf(lastListed.at)}`
  if (lastListed && !sinceAtLeast) return `last seen alive ${minuteOf(since)}`
  return `${lastListed ? `${lastListed.status} ` : ''}${sinceAtLeast ? 'before' : 'since'} ${minuteOf(since)}`
}
