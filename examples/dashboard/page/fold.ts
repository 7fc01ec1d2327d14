import { html, nothing, type TemplateResult } from 'lit-html'
import { redraw } from './choices'
import { naturally, numberOf, visible } from './text'

/** A longer list of names is folded. */
export const NAMES_SHOWN = 3

/** What is open. The page draws nothing of the rest, which may have thousands of names. */
const opened = new Set<string>()

export const isOpen = (key: string): boolean => opened.has(key)

export function setOpen(key: string, open: boolean): void {
  if (open) opened.add(key)
  else opened.delete(key)
  redraw()
}

/** The listener for the `toggle` event of a `<details>`. */
export const trackOpen =
  (key: string) =>
  ({ currentTarget }: Event & { currentTarget: HTMLDetailsElement }): void =>
    setOpen(key, currentTarget.open)

/** A button that shows and hides the content. */
const fold = (key: string, label: string, content: () => unknown): TemplateResult =>
  html`<button
      class="link"
      tabindex="-1"
      aria-expanded=${isOpen(key)}
      @click=${() => setOpen(key, !isOpen(key))}
    >
      ${isOpen(key) ? 'hide' : 'show'} ${label}
    </button>
    ${isOpen(key) ? content() : nothing}`

/** A few names, or a button that shows many. */
export function foldedNames(key: string, names: readonly string[]): unknown {
  const all = () => nameList(names)
  return names.length <= NAMES_SHOWN ? all() : fold(key, `${numberOf(names.length)} nodes`, all)
}

/** A line breaks between the names, not within them. */
export const nameList = (names: readonly string[]): TemplateResult =>
  html`<span class="names">
    ${names.toSorted(naturally).map((name) => html`<bdi class="node">${visible(name)}</bdi> `)}
  </span>`
