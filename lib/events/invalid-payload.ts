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
  const reason = Array.isArray(issues)
    ? issuesText(issues as Issue[], message.text)
    : thrownText(problem, message.text)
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

/** How schemas append the value: `but received "x"` (valibot), `(was "x")` (ArkType), `, actual "x"` (Effect). */
const VALUE_AT_END = /(?:(?:,|:| but) received| \(was|, actual) (.*)/is
/** zod names only the type of the value there. */
const TYPE_NAME = /^(?:undefined|null|string|number|boolean|array|object)$/
/** A shorter payload could be a part of any word. */
const MIN_REMOVED_LENGTH = 4

/** Removes what a message quotes from the payload. */
function withoutValues(message: string, payload: string): string {
  const whole = payload.trim()
  return (whole.length < MIN_REMOVED_LENGTH ? message : message.replaceAll(whole, '…'))
    .replace(VALUE_AT_END, (end, value: string) => (TYPE_NAME.test(value) ? end : ''))
    .replace(/(["'`])(.+?)\1/gs, (quote, _, content: string) => (payload.includes(content) ? '"…"' : quote))
}

function thrownText(thrown: unknown, payload: string): string {
  const text = messageOf(thrown)
  if ((Object(thrown) as Partial<Error>).name === 'SyntaxError' && /\bJSON\b/.test(text))
    return `it is not JSON${/ at position \d+/.exec(text)?.[0] ?? ''}`
  // Decoders such as msgpackr append what they have read so far, as JSON.
  return withoutValues(text.replace(/[{[].*/s, '…'), payload).slice(0, MAX_ISSUE_LENGTH)
}
