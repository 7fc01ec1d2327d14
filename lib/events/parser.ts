/** Reads the payload of a message with a schema or a function, for `parse`, `gather` and `ask`. */
import type { SerfError } from '../errors'
import { shown } from '../support/shown'
import { hasProperty, isThenable } from '../support/type-guards'
import { invalidPayload } from './invalid-payload'

/** What a parser reads: a user event, a query or a response. */
export interface Message {
  payload: Buffer<ArrayBuffer>
  readonly text: string
}

/** A schema of zod, valibot, ArkType or any other library that follows https://standardschema.dev. */
export interface StandardSchema<T> {
  readonly '~standard': {
    readonly validate: (value: unknown) => SchemaResult<T> | Promise<SchemaResult<T>>
  }
}

/** The result of a {@link StandardSchema}: a value, or what is wrong. */
export type SchemaResult<T> =
  | { readonly value: T; readonly issues?: undefined }
  | {
      readonly issues: readonly { readonly message: string; readonly path?: readonly unknown[] | undefined }[]
    }

/** A schema for a payload in JSON, or a function that reads a message of the type `M` and throws if it is invalid. */
export type Parser<M> = StandardSchema<unknown> | ((message: M) => unknown)

/** The type of the data that a parser returns. */
export type DataOf<P> =
  P extends StandardSchema<unknown>
    ? Extract<Awaited<ReturnType<P['~standard']['validate']>>, { issues?: undefined }> extends {
        value: infer T
      }
      ? T
      : never
    : P extends (message: never) => infer R
      ? Awaited<R>
      : never

export type Outcome = { data: unknown; error?: undefined } | { error: SerfError }

/** These would read every message as `[object Object]`. */
const READ_TEXT: readonly unknown[] = [JSON.parse, Number, String, parseInt, parseFloat]

/** Returns a function that never throws or rejects. It only returns a promise if the parser does. */
export function readerOf<M extends Message>(
  parser: Parser<M>,
  what: string,
): (message: M) => Outcome | Promise<Outcome> {
  // A schema of ArkType is a function too, so this comes first.
  if (isSchema(parser))
    return (message) =>
      outcomeOf(
        message,
        () => parser['~standard'].validate(jsonIn(message)),
        (result) => (result.issues ? failed(message, result) : { data: result.value }),
      )
  if (READ_TEXT.includes(parser)) {
    const name = (parser as unknown) === JSON.parse ? 'JSON.parse' : parser.name
    throw new TypeError(`${what} gets the whole message: write ({ text }) => ${name}(text)`)
  }
  if (typeof parser === 'function')
    return (message) =>
      outcomeOf(
        message,
        () => parser(message),
        (data) => ({ data }),
      )
  throw new TypeError(
    `${what} must be a Standard Schema, as zod, valibot and ArkType make them, or a function, not ${shown(parser)}`,
  )
}

const isSchema = (parser: unknown): parser is StandardSchema<unknown> => hasProperty(parser, '~standard')

/** A script that answers with `echo` sends a newline, so white space counts as an empty payload. */
const jsonIn = ({ text }: Message): unknown => (text.trim() === '' ? undefined : JSON.parse(text))

const failed = (message: Message, problem: unknown): Outcome => ({ error: invalidPayload(message, problem) })

function outcomeOf<R>(
  message: Message,
  read: () => R | PromiseLike<R>,
  convert: (result: R) => Outcome,
): Outcome | Promise<Outcome> {
  try {
    const result = read()
    if (!isThenable(result)) return convert(result)
    return Promise.resolve(result)
      .then(convert)
      .catch((thrown: unknown) => failed(message, thrown))
  } catch (thrown) {
    return failed(message, thrown)
  }
}
