/**
 * For scripts that an agent starts for each event. Start with {@link events$}. Loads no sockets, and only the few parts
 * of rxjs that it needs.
 * @module serfx/handler
 */
export { HandlerError, SerfError } from '../errors'
export { ofMember, ofQuery, ofType, ofUser } from '../events/filters'
export { parse } from '../events/parse'
export { respond } from '../events/respond'
export { events, events$ } from './events'

export type {
  CommonEvent,
  CommonMember,
  CommonMemberEvent,
  CommonQueryEvent,
  CommonUserEvent,
  EventOfType,
  MemberEventType,
} from '../events/event'
export type { MoreNames, NameMatcher } from '../events/filters'
export type { ParseOptions } from '../events/parse'
export type { DataOf, Message, Parser, SchemaResult, StandardSchema } from '../events/parser'
export type { Answerable, AnswerableOf, Instead, NoQuery, Projected, RespondOptions } from '../events/respond'
export type { ErrorReason } from '../errors'
export type { Payload } from '../payload'
export type { EventSources } from './events'
export type { HandlerErrorCode } from './handler-error'
export type {
  ScriptContext,
  ScriptEvent,
  ScriptMember,
  ScriptMemberEvent,
  ScriptQueryEvent,
  ScriptSelf,
  ScriptUserEvent,
} from './script-event'
export type { StdinSource } from './stdin'
