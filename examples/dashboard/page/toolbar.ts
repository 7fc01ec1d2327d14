import { html, type TemplateResult } from 'lit-html'

/** A group of buttons that the Tab key reaches as one. The arrow keys move within it. */
export const toolbar = (name: string, label: string, buttons: unknown): TemplateResult =>
  html`<div class=${name} role="toolbar" aria-label=${label} tabindex="0" @keydown=${moveByArrows}>
    ${buttons}
  </div>`

/** Moves the focus among the rows or buttons of an element, which themselves cannot be reached with the Tab key. */
export function moveByArrows(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
  const step = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[event.key]
  if (step === undefined) return
  event.preventDefault()
  const items = [...event.currentTarget.querySelectorAll<HTMLElement>('summary, button[tabindex]')].filter(
    (item) => item.checkVisibility(),
  )
  const current = items.indexOf(document.activeElement as HTMLElement)
  items[Math.min(Math.max(current + step, 0), items.length - 1)]?.focus()
}
