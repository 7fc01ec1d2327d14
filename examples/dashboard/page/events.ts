import { html, nothing, type TemplateResult } from 'lit-html'
import { EVENT_KINDS, kindOf, type ShownEvent } from '../state'
import { chart } from './chart'
import { activeFilters, choice, filterField, hasWords, toggle, wordsOf } from './choices'
import { isOpen, nameList, NAMES_SHOWN, trackOpen } from './fold'
import { list } from './list'
import { heading } from './panel'
import { changeText, countOf, payloadText, timeOf, visible } from './text'
import { toolbar } from './toolbar'
import type { View } from './view'

/** The events, newest first. Filters never hide a gap. */
export function events(view: View): TemplateResult {
  const { events } = view
  const words = wordsOf('events')
  const kind = choice('type')
  const isShown = (event: ShownEvent) =>
    (kind === '' || kindOf(event) === kind) && (words.length === 0 || hasWords(textOf(event), words))
  const shown = events.filter((event) => event.type === 'gap' || isShown(event))
  return html`<section id="events" aria-label="Events">
    ${heading(
      'Events',
      view,
      toolbar(
        'row kinds',
        'Types of events',
        EVENT_KINDS.map((known) => toggle('type', known, html`<i data-kind=${known}></i>${known}`)),
      ),
      filterField('events', 'Filter the events'),
    )}
    ${activeFilters(['type', 'events'], shown.length, events.length)} ${chart(view)}
    ${list('events', shown, ({ id }) => id, row, {
      none: events.length > 0 ? 'No event matches the filters.' : 'No events yet.',
      selection: ['type', 'events'].map(choice),
    })}
  </section>`
}

const textOf = ({ type, names, change = '', payload }: ShownEvent): string =>
  `${type} ${names.join(', ')} ${change} ${payloadText(payload)}`

function row(event: ShownEvent): TemplateResult {
  const { id, at, type, names, change, ltime, redelivered, firstAt } = event
  const again = `delivered again${firstAt === undefined ? '' : `, first at ${timeOf(firstAt)}`}`
  const key = `event ${id}`
  return html`<details class="event" data-kind=${kindOf(event)} data-type=${type} @toggle=${trackOpen(key)}>
    <summary tabindex="-1">
      <time>${timeOf(at)}</time>
      <span class="type">${type}</span>
      <span class="text" ?data-redelivered=${redelivered}>
        <span>${description(event)}</span> ${redelivered ? html`<small>${again}</small>` : nothing}
        ${ltime === undefined ? nothing : html`<small class="extra">ltime ${ltime}</small>`}
      </span>
      ${change ? changeText(change) : nothing}
    </summary>
    ${names.length > NAMES_SHOWN && isOpen(key) ? html`<p class="more">${nameList(names)}</p>` : nothing}
    ${whyNoPayload(event)}
  </details>`
}

function whyNoPayload({ type, payload }: ShownEvent): TemplateResult | typeof nothing {
  if (payload !== undefined || (type !== 'user' && type !== 'query')) return nothing
  return html`<p class="more">
    The payload is not shown: the agent has a script for ${type === 'user' ? 'user events' : 'queries'}, so
    the dashboard reads them from its log, which has only their names.
  </p>`
}

function description({ type, names, payload, completeUntil }: ShownEvent): TemplateResult {
  const [name = ''] = names
  if (type === 'gap') {
    const since = completeUntil === undefined ? '' : ` since ${timeOf(completeUntil)}`
    return html`events may be missing${since} <small class="extra">${GAPS[name]}</small>`
  }
  if (type === 'user' || type === 'query')
    return html`<bdi class="name">${visible(name)}</bdi>
      <bdi class="payload">${visible(payloadText(payload))}</bdi>`
  return html`${names.length > 1 ? html`<b class="name">${countOf(names.length, 'member')}</b>` : nothing}
  ${names.length > NAMES_SHOWN ? nothing : nameList(names)}`
}

/** Why events may be missing, by the reason of the gap. */
const GAPS: Readonly<Record<string, string>> = {
  reconnected: 'The agent was down, or could not be reached.',
  replaced: 'Another agent took over.',
  restarted: 'The dashboard was restarted.',
  dropped: 'The agent dropped events, or part of a flood seems to be lost.',
  skipped: 'The dashboard takes some events from the log, which the agent wrote too fast.',
}
