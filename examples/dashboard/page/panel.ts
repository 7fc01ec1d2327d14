import { html, nothing, type TemplateResult } from 'lit-html'
import { choice, choose } from './choices'
import { timeOf } from './text'
import type { View } from './view'

/** The heading of a panel, with its controls, and a button that makes the panel fill the window. */
export function heading(title: string, { asOf }: View, ...controls: unknown[]): TemplateResult {
  const id = title.toLowerCase()
  const isExpanded = choice('panel') === id
  return html`<div class="row head">
    <h2>${title} ${asOf === undefined ? nothing : html`<small>as of ${timeOf(asOf)}</small>`}</h2>
    ${controls}
    <button
      class="expand"
      aria-label="Expand ${title}"
      aria-pressed=${isExpanded}
      title=${isExpanded ? 'Show all panels (Esc)' : 'Fill the window'}
      @click=${() => choose('panel', isExpanded ? '' : id)}
    >
      <svg viewBox="0 0 14 14" aria-hidden="true">
        <path d=${isExpanded ? 'M13 1 8 6V2m0 4h4M1 13l5-5v4m0-4H2' : 'M8 6l5-5v4m0-4H9M6 8l-5 5V9m0 4h4'} />
      </svg>
    </button>
  </div>`
}
