/** The error of a payload that a parser has refused. It never quotes the payload, which may be secret or hostile. */
import { SerfError } from '../errors'
import { shown } from '../support/arguments'
import { inOneLine, messageOf } from '../support/system-error'

const MAX_ISSUES = 3
const MAX_ISSUE_LENGTH = 150

interface Invalid {
  readonly text: string
  readonly type?: string
  readonly name?: string
  readonly from?: string
}

interface Issue {
  readonly message?: unknown
  readonly path?: readonly unknown[] | undefined
}

/**
 * The error has no `cause`, because loggers would print it, and most parsers quote the payload.
 * @param problem The result of a schema, or what a parser has thrown.
 */
export function invalidPayload(message: Invalid, problem: unknown): SerfError {
  const { issues } = Object(problem) as { issues?: unknown }
  const reason = Array.isArray(issues) ? issuesText(issues as Issue[], message.text) : thrownText(problem)
  return new SerfError(`${titleOf(message)} has an invalid payload: ${inOneLine(reason)}`, 'INVALID_PAYLOAD')
}

function titleOf({ type, name, from }: Invalid): string {
  if (type === 'response') return `the response of ${shown(from)}`
  return `the ${type === 'query' ? 'query' : 'event'} ${shown(name)}`
}

function issuesText(issues: readonly Issue[], payload: string): string {
  const texts = Array.from(issues.slice(0, MAX_ISSUES), ({ message, path = [] }) => {
    // The place is a list of keys, or of objects that each have one.
    const place = Array.from(path, (step) =>
      String((Object(step) as { key?: PropertyKey }).key ?? step),
    ).join('.')
    const text = withoutValues(String(message), payload)
    return (place === '' ? text : `${place}: ${text}`).slice(0, MAX_ISSUE_LENGTH)
  })
  if (issues.length > MAX_ISSUES) texts.push(`and ${issues.length - MAX_ISSUES} more`)
  return texts.join('; ') + (payload.trim() === '' ? ' (the payload is empty)' : '')
}

/**
 * Schemas end a message with the value: `but received "x"` (valibot), `(was "x")` (ArkType), `, actual "x"` (Effect).
 * zod 4 only names its type there, which stays, but it quotes unknown keys.
 */
const withoutValues = (text: string, payload: string): string =>
  text
    .replace(
      /[,:]?(?: but)? (?:received|\(was|actual) (?!(?:undefined|null|string|number|boolean|array|object)$).*/is,
      '',
    )
    .replace(/(["'`])(.+?)\1/gs, (quote, _, content: string) => (payload.includes(content) ? '"…"' : quote))

/** An unknown parser may quote anything, so its message ends before the first quotation mark or bracket. */
function thrownText(thrown: unknown): string {
  const text = messageOf(thrown)
  if ((Object(thrown) as Partial<Error>).name === 'SyntaxError' && /\bJSON\b/.test(text))
    return `it is not JSON${/ at position \d+/.exec(text)?.[0] ?? ''}`
  return text.replace(/["'`{[].*/s, '…').slice(0, MAX_ISSUE_LENGTH)
}
