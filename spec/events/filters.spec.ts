import { from, type MonoTypeOperatorFunction, type OperatorFunction } from 'rxjs'
import {
  type MemberEventType,
  type NameMatcher,
  ofMember,
  ofQuery,
  ofType,
  ofUser,
  type SerfEvent,
} from 'serfx'
import { observe } from '../support/observe/recording'
import { memberEvent, queryEvent, userEvent } from '../support/observe/sample-events'
import { marbles } from '../support/time/marbles'

const [join, failed, reap] = (['join', 'failed', 'reap'] as const).map((change) =>
  memberEvent(`member-${change}`),
)
const events = {
  ...{ j: join, f: failed, r: reap },
  ...{ u: userEvent('one'), v: userEvent('two'), w: userEvent('') },
  ...{ q: queryEvent('one'), p: queryEvent('bone'), o: queryEvent('') },
} as Record<string, SerfEvent>

describe('a filter of events', () => {
  it.each<[string, OperatorFunction<SerfEvent, SerfEvent>, string]>([
    ["ofType('user', 'member-join')", ofType('user', 'member-join'), 'juvw'],
    ['ofMember()', ofMember(), 'jfr'],
    ["ofMember('member-failed', 'member-reap')", ofMember('member-failed', 'member-reap'), 'fr'],
    ['ofUser()', ofUser(), 'uvw'],
    ["ofUser('one')", ofUser('one'), 'u'],
    ["ofUser('')", ofUser(''), 'w'],
    ['ofQuery()', ofQuery(), 'qpo'],
    ["ofQuery('one')", ofQuery('one'), 'q'],
    ['ofQuery(/one/g)', ofQuery(/one/g), 'qp'],
    ['ofQuery(function)', ofQuery((name) => name.length === 3), 'q'],
  ])('%s lets through what it names, as it comes, to each subscriber', (_name, operator, passing) => {
    marbles(({ cold, expectObservable, expectSubscriptions }) => {
      const given = '-jfruvwqpo-'
      const expected = given.replace(/\w/g, (event) => (passing.includes(event) ? event : '-'))
      for (const end of ['', '|', '#']) {
        const source = cold(given + end, events)
        const filtered$ = source.pipe(operator as MonoTypeOperatorFunction<SerfEvent>)
        expectObservable(filtered$).toBe(expected + end, events)
        expectObservable(filtered$, '^----!').toBe(expected.slice(0, 5), events)
        expectSubscriptions(source.subscriptions).toBe([end === '' ? '^' : '^----------!', '^----!'])
      }
    })
  })

  it('refuses what no agent sends, and to be made for nothing', () => {
    expect(() => ofType()).toThrow(new TypeError('ofType: name at least one event type'))
    // @ts-expect-error: no agent sends that
    expect(() => ofType('join')).toThrow(
      /^ofType: .* must be one of member-join, .*, user, query, not "join"$/,
    )
    // @ts-expect-error: nor that, a property of every object
    expect(() => ofType('toString')).toThrow(TypeError)
    // @ts-expect-error: a type is a string, unlike for stream
    expect(() => ofType(['user'])).toThrow('not an array')
    expect(() => ofMember('user' as MemberEventType)).toThrow(/^ofMember: .*, member-reap, not "user"$/)
    for (const operator of [ofUser, ofQuery]) {
      expect(() => operator(7 as unknown as string)).toThrow(
        new TypeError(`${operator.name}: the name must be a string or a RegExp, not 7`),
      )
    }
  })
})

it('a wrapper can pass on the parameters of ofUser or ofQuery', () => {
  const wrapper = (...given: Parameters<typeof ofQuery>) => ofQuery(...given)
  expect(observe(from([queryEvent('a'), queryEvent('b')]).pipe(wrapper('b'))).values).toMatchObject([
    { name: 'b' },
  ])
})

describe('a name', () => {
  const matched = (names: readonly string[], name?: NameMatcher) =>
    observe(from(names.map((one) => queryEvent(one))).pipe(ofQuery(name))).values.map((event) => event.name)

  it.each([/up/, /up/g, /up/y, /up/gy, /UP/gi])('is found the same each time with %s', (pattern) => {
    const names = ['upcase', 'upcase', 'other', 'upcase', 'upcase']
    expect(matched(names, pattern)).toEqual(names.filter((name) => name === 'upcase'))
  })

  it('neither heeds nor moves the place where a pattern of the user has stopped', () => {
    const pattern = /up/g
    pattern.lastIndex = 3
    expect(matched(['upcase'], pattern)).toEqual(['upcase'])
    expect(pattern.lastIndex).toBe(3)
  })

  it('matches only at the start with the flag y', () => {
    expect(matched(['upcase'], /case/y)).toEqual([])
    expect(matched(['upcase'], /case/)).toEqual(['upcase'])
  })

  it('errors when its function throws', () => {
    const error = new Error('broken on purpose')
    const broken = (): boolean => {
      throw error
    }
    expect(observe(from([queryEvent('one')]).pipe(ofQuery(broken))).error).toBe(error)
  })
})
