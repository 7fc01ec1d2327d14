import { html, nothing, type TemplateResult } from 'lit-html'
import type { SentQuery } from '../state'
import { foldedNames, isOpen, NAMES_SHOWN, trackOpen } from './fold'
import { countOf, naturally, numberOf, payloadText, timeOf, visible } from './text'

/** What was asked, who has not answered, and what the others have. */
export function queryResult(query: SentQuery, now: number): TemplateResult {
  const { id, at, deadline, name, payload, nodes, tags, asked, responses, problem } = query
  const responded = new Set(responses.map(({ from }) => from))
  const missing = asked.filter((node) => !responded.has(node))
  const left = (deadline - now) / 1_000
  const done = missing.length === 0 || left < 0 || problem !== undefined
  const progress = `${numberOf(asked.length - missing.length)} of ${numberOf(asked.length)} responded`
  const filters = [...tags, ...(nodes.length > NAMES_SHOWN ? [countOf(nodes.length, 'named node')] : nodes)]
  const key = `query ${id}`
  return html`<details class="query" .open=${isOpen(key)} @toggle=${trackOpen(key)}>
    <summary tabindex="-1">
      <time>${timeOf(at)}</time>
      <span class="text">
        <bdi class="name">${visible(name)}</bdi> <bdi class="payload">${visible(payload)}</bdi>
        <small>to ${filters.length > 0 ? visible(filters.join(', ')) : 'all nodes'}</small>
      </span>
      <span class="progress">
        ${asked.length === 0 ? 'No alive member matches' : progress}${done ? '' : `, ${Math.ceil(left)} s left`}
      </span>
      <span class="link">${isOpen(key) ? 'hide' : 'show'}</span>
    </summary>
    ${problem === undefined ? nothing : html`<p class="error">${visible(problem)}</p>`}
    ${isOpen(key) ? [silentNodes(query, missing, done), answers(query)] : nothing}
  </details>`
}

function silentNodes({ id, acks, notAlive }: SentQuery, missing: readonly string[], done: boolean): unknown {
  const acked = new Set(acks)
  const groups = {
    pending: done ? [] : missing,
    'received, no response': done ? missing.filter((node) => acked.has(node)) : [],
    'no response': done ? missing.filter((node) => !acked.has(node)) : [],
    'not alive': notAlive,
  }
  return Object.entries(groups).map(([label, names]) =>
    names.length === 0 ? nothing : line('missing', label, names, `${id} ${label}`),
  )
}

/** One line for each different answer, the most common first. None is folded, so the browser's search finds all. */
function answers({ id, responses }: SentQuery): unknown {
  const byText = new Map<string, string[]>()
  for (const { from, payload } of responses) {
    // The output of a script usually ends with a line break, and the answer of a program does not.
    const text = payloadText(payload).trimEnd()
    if (!byText.has(text)) byText.set(text, [])
    byText.get(text)?.push(from)
  }
  const groups = [...byText].sort(([a, ofA], [b, ofB]) => ofB.length - ofA.length || naturally(a, b))
  return groups.map(([text, names]) => line('payload', text || '(empty)', names, `${id}=${text}`))
}

const line = (kind: string, text: string, names: readonly string[], key: string): TemplateResult =>
  html`<p class="answer">
    <b>${numberOf(names.length)} ×</b>
    <span><bdi class=${kind}>${visible(text)}</bdi> ${foldedNames(key, names)}</span>
  </p>`
