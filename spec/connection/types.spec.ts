import { expectTypeOf } from 'expect-type'
import type { Observable } from 'rxjs'
import {
  connect,
  Connection,
  type EventFilter,
  type Member,
  type MemberEvent,
  type QueryAck,
  type QueryEvent,
  type QueryOptions,
  type QueryResponse,
  RpcError,
  type SerfEvent,
  type UserEvent,
} from 'serfx'

/** What must not compile is called in here, and never run. */
const compiled = (...calls: (() => unknown)[]) => calls.length

describe('the types of a connection', () => {
  using connection = new Connection({ authKey: '' })

  it('narrow a stream to what its filter lets through', () => {
    expectTypeOf(connection.stream()).toEqualTypeOf<Observable<SerfEvent>>()
    expectTypeOf(connection.stream('user:deploy')).toEqualTypeOf<Observable<UserEvent>>()
    expectTypeOf(connection.stream('query:upcase')).toEqualTypeOf<Observable<QueryEvent>>()
    expectTypeOf(connection.stream('member-join')).toEqualTypeOf<Observable<MemberEvent>>()
    expectTypeOf(connection.stream(['user', 'member-reap'])).toEqualTypeOf<
      Observable<UserEvent | MemberEvent>
    >()
    expectTypeOf(connection.stream(['query:a', '*'])).toEqualTypeOf<Observable<SerfEvent>>()
    const filters = ['user', 'query:a'] as const
    expectTypeOf(connection.stream(filters)).toEqualTypeOf<Observable<UserEvent | QueryEvent>>()
    const name: string = 'deploy'
    expectTypeOf(connection.stream(`user:${name}`)).toEqualTypeOf<Observable<UserEvent>>()
  })

  it('promise every event when the filter may be undefined, as the stream then has them', () => {
    const name = process.env['NO_SUCH_NAME']
    const filter = name === undefined ? undefined : (`user:${name}` as const)
    expectTypeOf(connection.stream(filter)).toEqualTypeOf<Observable<SerfEvent>>()
    expectTypeOf(connection.stream).toBeCallableWith(['user'] as EventFilter[] | undefined)
  })

  it('have acks in a query that asks for them, or may', () => {
    type Answers = Observable<QueryResponse>
    type AnswersAndAcks = Observable<QueryResponse | QueryAck>
    expectTypeOf(connection.query('q', 'p', { timeout: 5 })).toEqualTypeOf<Answers>()
    expectTypeOf(connection.query('q', undefined, { requestAck: false })).toEqualTypeOf<Answers>()
    expectTypeOf(connection.query('q', undefined, { requestAck: true })).toEqualTypeOf<AnswersAndAcks>()
    const options = { requestAck: true, timeout: 200 }
    expectTypeOf(connection.query('q', undefined, options)).toEqualTypeOf<AnswersAndAcks>()
    const anyOptions: QueryOptions = {}
    expectTypeOf(connection.query('q', undefined, anyOptions)).toEqualTypeOf<AnswersAndAcks>()
  })

  it('know the three forms of connect', () => {
    expectTypeOf(connect()).toEqualTypeOf<Observable<Connection>>()
    expectTypeOf(connect({ port: 1 })).toEqualTypeOf<Observable<Connection>>()
    expectTypeOf(connect((one) => one.members())).toEqualTypeOf<Observable<Member[]>>()
    expectTypeOf(connect({ port: 1 }, (one) => one.members())).toEqualTypeOf<Observable<Member[]>>()
    expectTypeOf(connect({}, () => Promise.resolve(1))).toEqualTypeOf<Observable<number>>()
    expectTypeOf(connect((one) => Promise.resolve(one.members()))).toEqualTypeOf<Observable<Member[]>>()
    const pair$: Observable<[string, number]> = connect(async ({ port }) => [
      'a',
      await Promise.resolve(port),
    ])
    expect(pair$).toBeDefined()
    expectTypeOf(connect({}, () => ['a'])).toEqualTypeOf<Observable<string>>()
  })

  it('refuse what cannot be meant', () => {
    const count = compiled(
      // @ts-expect-error There is no such type of event.
      () => connection.stream('member-joined'),
      // @ts-expect-error There is no such level.
      () => connection.monitor('error'),
      // @ts-expect-error A payload is text or bytes.
      () => connection.event('deploy', { version: 1 }),
      // @ts-expect-error A timeout is a number.
      () => connection.query('q', 'p', { timeout: '5s' }),
      // @ts-expect-error There is no such end.
      () => connection.query('q', 'p', { until: 'first' }),
      // @ts-expect-error Tags are text.
      () => connection.tags({ weight: 5 }),
      // @ts-expect-error A status is no pattern.
      () => connection.membersFiltered({ status: 'failed|left' }),
      // @ts-expect-error The options come first.
      () => connect((one: Connection) => one.members(), {}),
      // @ts-expect-error There is no such option.
      () => new Connection({ hots: 'a' }),
      // @ts-expect-error A code is one of those that are known.
      () => new RpcError('no', { code: 'NO', command: 'join', seq: 1 }),
    )
    expect(count).toBe(10)
  })
})
