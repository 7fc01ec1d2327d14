import { html, nothing, svg, type TemplateResult } from 'lit-html'
import { type Rate, RATE_SECONDS } from '../state'
import { minuteOf, numberOf } from './text'
import type { View } from './view'

/** How many seconds the chart shows. */
const SHOWN = 300

/**
 * The number of events in the last minutes, as bars in three colours. A grey area has no data: no agent answered, or
 * the dashboard has restarted since.
 */
export function chart({ rates, restartedAt, events, now, asOf }: View): TemplateResult {
  // The chart moves by whole bars, so that the browser has nothing to paint in between.
  const start = RATE_SECONDS * Math.ceil((asOf ?? now) / 1_000 / RATE_SECONDS) - SHOWN
  const top = roundedUp(Math.max(0, ...rates.map(({ member, user, query }) => member + user + query)))
  const bars = (height: (rate: Rate) => number) =>
    rates
      .map((rate) => `M${rate.second - start} ${top}v${-height(rate)}h${RATE_SECONDS - 1}v${height(rate)}`)
      .join('')
  const beforeRestart = restartedAt === undefined ? 0 : Math.min(restartedAt / 1_000 - start, SHOWN)
  // At the edges there is no room for a time.
  const minutes = [1, 2, 3, 4, 5]
    .map((index) => 60 * Math.floor(start / 60 + index))
    .filter((at) => at > start + 20 && at < start + SHOWN - 10)
  return html`<figure aria-label="Events of the last 5 minutes">
    <div class="scale"><span>${numberOf(top)}</span><span>0</span></div>
    <svg viewBox="0 0 ${SHOWN} ${top}" preserveAspectRatio="none" aria-hidden="true">
      ${beforeRestart > 0 ? svg`<rect class="away" width=${beforeRestart} height=${top} />` : nothing}
      ${events.map(({ completeUntil, at }) =>
        completeUntil === undefined
          ? nothing
          : svg`<rect class="away" x=${completeUntil / 1_000 - start} width=${(at - completeUntil) / 1_000} height=${top} />`,
      )}
      <path class="grid" d="M0 0H${SHOWN}M0 ${top}H${SHOWN}" />
      <path data-kind="query" d=${bars(({ member, user, query }) => member + user + query)} />
      <path data-kind="user" d=${bars(({ member, user }) => member + user)} />
      <path data-kind="member" d=${bars(({ member }) => member)} />
    </svg>
    <figcaption>per ${RATE_SECONDS} s</figcaption>
    <svg class="times" aria-hidden="true">
      ${minutes.map((at) => svg`<text x="${(100 * (at - start)) / SHOWN}%" y="11">${minuteOf(1_000 * at)}</text>`)}
    </svg>
  </figure>`
}

/** Rounds up to 4, 10, 20, 40, 100, … */
function roundedUp(most: number): number {
  for (let power = 1; ; power *= 10)
    for (const digit of [4, 10, 20]) if (digit * power >= most) return digit * power
}
