/** The error of a payload that a parser has refused. It hides the payload's values, which may be secret. */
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
  return payloadError(`${titleOf(message)} has an invalid payload: ${inOneLine(reason)}`, message)
}

/** A response is not enumerable, so that it is not printed with the error. */
export function payloadError(text: string, message: Invalid): SerfError {
  const error = new SerfError(text, 'INVALID_PAYLOAD')
  return message.type === 'response' ? Object.defineProperty(error, 'response', { value: message }) : error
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
/** A shorter payload could be a part of any word, and these three are words of schemas too. */
const NO_SECRET = /^(?:.{0,3}|null|true|false)$/s
/** A shorter part of a value is often a word of the schema, as `prod` is in `production`. */
const MIN_SECRET_PART = 8
/** Text in quotes or brackets. Any two neighbouring quotes may be a pair, because one may be an apostrophe. */
const QUOTED = [/(?<=")[^"]+(?=")/g, /(?<=')[^']+(?=')/g, /(?<=`)[^`]+(?=`)/g, /(?<=[[{])[^[\]{}]+(?=[\]}])/g]

/** Removes what a message quotes from the payload. */
function withoutValues(message: string, payload: string): string {
  const whole = payload.trim()
  const text = (NO_SECRET.test(whole) ? message : message.replaceAll(whole, '…')).replace(
    VALUE_AT_END,
    (end, value: string) => (TYPE_NAME.test(value) ? end : ''),
  )
  const values = valuesIn(payload)
  // In another format, any part of the payload may be a value.
  if (!values)
    return text.replace(/(["'`])(.+?)\1/gs, (quote, _, content: string) =>
      payload.includes(content) ? '"…"' : quote,
    )
  const quotes = values.flatMap((value) => [
    JSON.stringify(value),
    `"${value}"`,
    `'${value}'`,
    `\`${value}\``,
  ])
  const rest = quotes.reduce((rest, quote) => rest.replaceAll(quote, '"…"'), text)
  const isSecret = (part: string): boolean =>
    part.length >= MIN_SECRET_PART && values.some((value) => value.includes(part))
  return QUOTED.reduce((rest, quoted) => rest.replace(quoted, (part) => (isSecret(part) ? '…' : part)), rest)
}

/** The strings and numbers of a payload, also without the spaces around them, or `undefined` if it is not JSON. */
function valuesIn(payload: string): string[] | undefined {
  const values = new Set<string>()
  try {
    JSON.parse(payload, (_, value: unknown) => {
      if (typeof value === 'string') values.add(value).add(value.trim())
      if (typeof value === 'number') values.add(String(value))
    })
  } catch {
    return undefined
  }
  values.delete('')
  return [...values]
}

/**
 * Decoders such as msgpackr append what they have read so far, as JSON. This matches from the start of an object or
 * an array, but not `hosts[0]`, `[deploy]`, `[1, 10]` or `{ version }`.
 */
const APPENDED_JSON = /(?:\{\s*"|(?<![\w\]])\[(?:\s*["{[]|\n|(?:[-\d.e+]+|true|false|null)(?:,\S|]?$))).*/s

function thrownText(thrown: unknown, payload: string): string {
  const text = messageOf(thrown)
  if ((Object(thrown) as Partial<Error>).name === 'SyntaxError' && /\bJSON\b/.test(text))
    return `it is not JSON${/ at position \d+/.exec(text)?.[0] ?? ''}`
  return withoutValues(text.replace(APPENDED_JSON, '…'), payload).slice(0, MAX_ISSUE_LENGTH)
}
