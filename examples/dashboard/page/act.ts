import { html, nothing, type TemplateResult } from 'lit-html'
import type { Action } from '../state'
import { redraw } from './choices'
import { timeOf, visible } from './text'

/** How long the page waits for the server, in ms. A join takes 10 s for each address that does not answer. */
const TIMEOUT = 120_000

/** An action, and what the page says about it. */
export interface Request {
  action: Action
  body: object
  /** What the user must confirm first. */
  question?: string
  /** As in `Sending the event deploy`. */
  doing: string
  /** As in `Sent the event deploy`. */
  done: string
}

/** The panel in which an action was started. */
type Panel = 'actions' | 'members'

const outcomes = new Map<Panel, { state: 'busy' | 'done' | 'error'; text: string; at: number }>()

export const isBusy = (panel: Panel): boolean => outcomes.get(panel)?.state === 'busy'

/** Asks the server to do something. */
export async function act(panel: Panel, { action, body, question, doing, done }: Request): Promise<void> {
  if (question !== undefined && !confirm(visible(question))) return
  const show = (state: 'busy' | 'done' | 'error', text: string) => {
    outcomes.set(panel, { state, text, at: Date.now() })
    redraw()
  }
  show('busy', `${doing}…`)
  const error = await post(action, body)
  if (error === undefined) show('done', `${done}.`)
  else show('error', `${doing} failed. ${error}`)
}

/** Resolves with the reason if the action was not done. */
async function post(action: Action, body: object): Promise<string | undefined> {
  try {
    const response = await fetch(action, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(TIMEOUT),
    })
    return response.ok ? undefined : ((await response.json()) as { error: string }).error
  } catch {
    return 'The server of the dashboard did not confirm it, but may have done it.'
  }
}

/** What has become of the last action of a panel. */
export function outcome(panel: Panel): TemplateResult {
  const last = outcomes.get(panel)
  return html`<div class="outcome" role="status" data-state=${last?.state ?? 'none'}>
    ${last ? html`<time>${timeOf(last.at)}</time> ${visible(last.text)}` : nothing}
  </div>`
}

/** A quick action has ended before the second click of a double click, which finds the button enabled again. */
export function ignoreSecondClick(event: MouseEvent): void {
  if (event.detail > 1) event.preventDefault()
}
