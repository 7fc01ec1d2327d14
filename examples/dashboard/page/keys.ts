import { choice, choose } from './choices'

/** What each key moves the focus to. A button is also pressed. */
const KEYS: Readonly<Record<string, string>> = {
  '/': '#members-filter',
  m: '#members .list',
  e: '#events .list',
  a: '#actions input',
  l: '#log .list',
  p: '#pause',
}

/** Apart from Esc, the keys do nothing while the focus is in a field. */
export function listenToKeys(): void {
  addEventListener('keydown', (event) => {
    const { target, key, ctrlKey, metaKey, altKey } = event
    if (key === 'Escape' && choice('panel') !== '') {
      // The browser would also clear a filter field.
      event.preventDefault()
      choose('panel')
    }
    if (ctrlKey || metaKey || altKey || (target as Element).matches('input, select')) return
    const element = document.querySelector<HTMLElement>(KEYS[key] ?? 'none')
    if (!element) return
    event.preventDefault()
    const panel = element.closest('section')
    if (panel && choice('panel') !== '') choose('panel', panel.id)
    element.focus()
    if (element.matches('button')) element.click()
  })
}
