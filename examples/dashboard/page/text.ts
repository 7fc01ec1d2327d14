import { html, type TemplateResult } from 'lit-html'
import { join } from 'lit-html/directives/join.js'
import type { ShownPayload } from '../state'

/** Characters that are invisible or change the direction of the text, apart from tabs and line ends. */
const INVISIBLE = /[^\P{C}\t\n]|[\u2028\u2029]/gu

/** Text of other nodes, with invisible characters as their numbers. */
export const visible = (text: string): string =>
  text.replace(INVISIBLE, (character) => `⟨${(character.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}⟩`)

/** As in `version 1.5.0 → 1.6.0`. Each side is isolated, because two right-to-left values would swap places. */
export function changeText(change: string): TemplateResult {
  const sides = change.split(' → ').map((side) => html`<bdi dir="ltr">${visible(side)}</bdi>`)
  return html`<span class="change">${join(sides, ' → ')}</span>`
}

export const payloadText = (payload: ShownPayload | undefined): string =>
  payload === undefined ? '' : 'text' in payload ? payload.text : `0x${payload.hex}`

const CLOCK = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium', hourCycle: 'h23' })
const MINUTES = new Intl.DateTimeFormat(undefined, { timeStyle: 'short', hourCycle: 'h23' })
const DAY = new Intl.DateTimeFormat(undefined, { day: 'numeric', month: 'short' })

const withDay = (format: Intl.DateTimeFormat) => (at: number) => {
  const today = new Date(at).toDateString() === new Date().toDateString()
  return `${today ? '' : `${DAY.format(at)} `}${format.format(at)}`
}

/** `14:02:07`, or `12 Mar 14:02:07` for another day. */
export const timeOf = withDay(CLOCK)

/** `14:02`, or `12 Mar 14:02` for another day. */
export const minuteOf = withDay(MINUTES)

/** As in `0.42 ms`. */
export const millisecondsOf = (ms: number): string =>
  `${ms < 1_000 ? Number(ms.toPrecision(2)) : Math.round(ms)} ms`

/** As in `1,682`. */
export const numberOf = (count: number): string => count.toLocaleString('en')

/** As in `1 key` and `2,000 keys`. */
export const countOf = (count: number, noun: string): string =>
  `${numberOf(count)} ${noun}${count === 1 ? '' : 's'}`

const COLLATOR = new Intl.Collator('en', { numeric: true })

/** Sorts `web-2` before `web-10`. */
export const naturally = (a: string, b: string): number => COLLATOR.compare(a, b)
