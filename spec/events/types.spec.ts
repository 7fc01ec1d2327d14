import { expectTypeOf } from 'expect-type'
import { type Observable, of, pipe, type UnaryFunction } from 'rxjs'
import {
  type CommonEvent,
  type CommonMemberEvent,
  type CommonQueryEvent,
  type CommonUserEvent,
  Connection,
  type MemberEvent,
  type QueryEvent,
  type SerfEvent,
  type UserEvent,
} from 'serfx'
import {
  events$,
  ofMember,
  ofQuery,
  ofType,
  ofUser,
  respond,
  type ScriptEvent,
  type ScriptMemberEvent,
  type ScriptQueryEvent,
  type ScriptUserEvent,
} from 'serfx/handler'

declare const stream$: Observable<SerfEvent>
declare const both$: Observable<SerfEvent | ScriptEvent>

/** Only compiled, never run. */
const compiled = (_check: () => void): void => {
  expect(_check).toBeInstanceOf(Function)
}

describe('the types of events', () => {
  it('narrow to the event of their source', () =>
    compiled(() => {
      expectTypeOf(events$.pipe(ofQuery('upcase'))).toEqualTypeOf<Observable<ScriptQueryEvent>>()
      expectTypeOf(events$.pipe(ofUser(/deploy/))).toEqualTypeOf<Observable<ScriptUserEvent>>()
      expectTypeOf(events$.pipe(ofMember())).toEqualTypeOf<Observable<ScriptMemberEvent>>()
      expectTypeOf(stream$.pipe(ofQuery((name) => name === 'upcase'))).toEqualTypeOf<Observable<QueryEvent>>()
      expectTypeOf(stream$.pipe(ofUser())).toEqualTypeOf<Observable<UserEvent>>()
      expectTypeOf(stream$.pipe(ofMember())).toEqualTypeOf<Observable<MemberEvent>>()
      expectTypeOf(stream$.pipe(ofType('user', 'query'))).toEqualTypeOf<Observable<UserEvent | QueryEvent>>()
      expectTypeOf(both$.pipe(ofQuery())).toEqualTypeOf<Observable<QueryEvent | ScriptQueryEvent>>()
      stream$.pipe(ofMember('member-join', 'member-leave')).subscribe((event) => {
        expectTypeOf(event.type).toEqualTypeOf<'member-join' | 'member-leave'>()
        expectTypeOf(event).toExtend<MemberEvent>()
      })
    }))

  it('are known to project and onError, and pass through respond', () =>
    compiled(() => {
      const answered = events$.pipe(
        ofQuery('upcase'),
        respond(
          (event) => {
            expectTypeOf(event).toEqualTypeOf<ScriptQueryEvent>()
            return event.text.toUpperCase()
          },
          {
            onError: (error, event) => {
              expectTypeOf(error).toBeUnknown()
              expectTypeOf(event).toEqualTypeOf<ScriptQueryEvent>()
            },
          },
        ),
      )
      expectTypeOf(answered).toEqualTypeOf<Observable<ScriptQueryEvent>>()
      // Among all events, project is given the queries.
      expectTypeOf(stream$.pipe(respond((query) => String(query.id)))).toEqualTypeOf<typeof stream$>()
    }))

  it('accept every form of answer', () =>
    compiled(() => {
      const queries$ = stream$.pipe(ofQuery())
      queries$.pipe(respond(() => Uint8Array.of(1)))
      queries$.pipe(respond(() => {}))
      queries$.pipe(respond(async (event) => Promise.resolve(event.text)))
      queries$.pipe(respond(async () => {}))
      queries$.pipe(respond(() => of('FOO')))
      // @ts-expect-error A list is no answer.
      queries$.pipe(respond(() => ['FOO']))
      queries$.pipe(respond((event) => (event.text === '' ? undefined : event.payload)))
      // A logger returns what it likes, also a promise.
      queries$.pipe(respond(() => 'FOO', { onError: async () => Promise.resolve(7) }))
    }))

  it('fit a respond that was made before there was a pipeline, and one in a generic function', () =>
    compiled(() => {
      const shout = respond((event: { text: string }) => event.text.toUpperCase())
      expectTypeOf(events$.pipe(ofQuery(), shout)).toEqualTypeOf<Observable<ScriptQueryEvent>>()
      expectTypeOf(stream$.pipe(ofQuery(), shout)).toEqualTypeOf<Observable<QueryEvent>>()
      const upcase = <E extends SerfEvent | ScriptEvent>(source$: Observable<E>) =>
        source$.pipe(
          ofQuery('upcase'),
          respond((query) => query.text.toUpperCase(), { onError: (_error, { name }) => name }),
        )
      expectTypeOf(upcase(stream$)).toEqualTypeOf<Observable<QueryEvent>>()
      const named = <K extends 'load' | 'version'>(name: K) =>
        new Connection().stream(`query:${name}`).pipe(respond((query) => query.text))
      expectTypeOf(named('load')).toEqualTypeOf<Observable<QueryEvent>>()
    }))

  it('have the common fields in a pipeline without a source, which works behind scripts and streams', () =>
    compiled(() => {
      type Pipeline<Out> = UnaryFunction<Observable<CommonEvent>, Observable<Out>>
      const upcase = pipe(
        ofQuery('upcase'),
        respond((query) => {
          expectTypeOf(query).toEqualTypeOf<CommonQueryEvent>()
          return query.text.toUpperCase()
        }),
      )
      expectTypeOf(upcase).toEqualTypeOf<Pipeline<CommonQueryEvent>>()
      expectTypeOf(events$.pipe(upcase)).toEqualTypeOf<Observable<CommonQueryEvent>>()
      expectTypeOf(stream$.pipe(upcase)).toEqualTypeOf<Observable<CommonQueryEvent>>()
      expectTypeOf(pipe(ofUser('deploy'))).toEqualTypeOf<Pipeline<CommonUserEvent>>()
      expectTypeOf(pipe(ofMember())).toEqualTypeOf<Pipeline<CommonMemberEvent>>()
    }))

  it('refuse what cannot work', () =>
    compiled(() => {
      const queries$ = events$.pipe(ofQuery())
      // @ts-expect-error: a user event has nothing to respond with, so that project is given none
      events$.pipe(ofUser()).pipe(respond(() => 'FOO'))
      // @ts-expect-error: the same without a source
      pipe(ofUser('deploy'), respond(() => 'FOO')) // prettier-ignore
      // @ts-expect-error: a number is no payload
      queries$.pipe(respond(() => 7))
      // @ts-expect-error: nor is the promise of one
      queries$.pipe(respond(() => Promise.resolve(7)))
      // @ts-expect-error: a script's query has no id
      queries$.pipe(respond((event) => String(event.id)))
      // @ts-expect-error: no agent sends that
      events$.pipe(ofType('join'))
      // @ts-expect-error: a query is no member event
      events$.pipe(ofMember('query'))
      // @ts-expect-error: a name is no number
      events$.pipe(ofQuery(7))
      // @ts-expect-error: these are no events
      of(1).pipe(pipe(ofQuery('upcase')))
    }))
})
