import { html, nothing, type TemplateResult } from 'lit-html'
import type { Action, ShownMember } from '../state'
import { act, ignoreHeldEnter, isBusy, type Request } from './act'
import { countOf } from './text'

const FORCE_LEAVE_HINT = html`<small>
  To force it to leave or prune it, start the dashboard with <span class="option">--allow force-leave</span>.
</small>`

/** The buttons of an open member. */
export function memberActions(member: ShownMember, allow: readonly Action[]): unknown {
  const { name, status } = member
  if (status === 'unknown') return dismissButton([member], allow)
  if (!allow.includes('force-leave')) return status === 'failed' ? FORCE_LEAVE_HINT : nothing
  if (status !== 'failed' && status !== 'left') return nothing
  const forceLeave = button('Force leave', {
    action: 'force-leave',
    body: { node: name, status, prune: false },
    question: `Force ${name} to leave? It counts as left, until it is alive again.`,
    doing: `Forcing ${name} to leave`,
    done: `Forced ${name} to leave`,
  })
  const prune = button('Prune', {
    action: 'force-leave',
    body: { node: name, status, prune: true },
    question: `Prune ${name}? This removes it from every agent's member list.`,
    doing: `Pruning ${name}`,
    done: `Pruned ${name}`,
  })
  return html`${status === 'failed' ? forceLeave : nothing} ${prune}`
}

/** Removes unknown members from the page and the metrics. */
export function dismissButton(members: readonly ShownMember[], allow: readonly Action[]): TemplateResult {
  if (!allow.includes('dismiss'))
    return html`<small>To dismiss unknown members, start the dashboard with --allow dismiss.</small>`
  const nodes = members.map(({ name }) => name)
  const whom = nodes.length === 1 ? nodes.join() : countOf(nodes.length, 'unknown member')
  return button(nodes.length === 1 ? 'Dismiss' : `Dismiss ${whom}`, {
    action: 'dismiss',
    body: { nodes },
    question: `Dismiss ${whom}? A dismissed member is no longer on this page or in the metrics.`,
    doing: `Dismissing ${whom}`,
    done: `Dismissed ${whom}`,
  })
}

const button = (label: string, request: Request): TemplateResult =>
  html`<button
    ?disabled=${isBusy('members')}
    @keydown=${ignoreHeldEnter}
    @click=${() => act('members', request)}
  >
    ${label}
  </button>`
