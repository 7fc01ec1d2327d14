import { of, Subject } from 'rxjs'
import { filterMembers, type Member, type MemberCriteria } from 'serfx'
import { memberOf } from '../support/agents/member-of'
import { observe } from '../support/observe/recording'
import { thrown } from '../support/observe/thrown'
import { marbles } from '../support/time/marbles'

const mapOf = (...members: Member[]): ReadonlyMap<string, Member> =>
  new Map(members.map((member) => [member.name, member]))

const web = memberOf('web', { tags: { role: 'web', note: '' } })
const newWeb = memberOf('web', { tags: { role: 'web', note: 'new' } })
const second = memberOf('web-2', { tags: { role: 'web' } })
const database = memberOf('db', { tags: { role: 'db' } })
const lost = memberOf('web', { status: 'failed', tags: { role: 'web' } })

const all = {
  o: mapOf(),
  d: mapOf(database),
  w: mapOf(web),
  b: mapOf(web, database),
  B: mapOf(database, web),
  n: mapOf(newWeb, database),
  t: mapOf(web, second, database),
  l: mapOf(lost, database),
}
const selected = { o: mapOf(), w: mapOf(web), n: mapOf(newWeb), t: mapOf(web, second) }
const webs: MemberCriteria = { status: 'alive', tags: { role: 'web' } }

describe('filterMembers', () => {
  it.each([
    ['the first selection, although it is empty', '-d-d-|', '-o---|'],
    ['nothing if only other members have changed', '-b-w-B-b-|', '-w-------|'],
    ['each change of the selection', '-b-t-b-n-l-b|', '-w-t-w-n-o-w|'],
    ['an error', '-b-#', '-w-#'],
  ])('emits %s', (_name, source, expected) => {
    marbles(({ cold, expectObservable }) => {
      expectObservable(cold(source, all).pipe(filterMembers(webs))).toBe(expected, selected)
    })
  })

  it('has a state of its own for each subscriber', () => {
    marbles(({ hot, expectObservable, expectSubscriptions }) => {
      const source$ = hot('-b-b-t-b|', all)
      const selected$ = source$.pipe(filterMembers(webs))
      expectObservable(selected$).toBe('-w---t-w|', selected)
      expectObservable(selected$, '--^--!').toBe('---w--', selected)
      expectSubscriptions(source$.subscriptions).toBe(['^-------!', '--^--!'])
    })
  })

  it('notices a change of a map that its owner has changed in place', () => {
    const changing = new Map([['web', web]])
    const maps$ = new Subject<ReadonlyMap<string, Member>>()
    const seen = observe(maps$.pipe(filterMembers(webs)))
    maps$.next(changing)
    changing.set('web-2', second)
    maps$.next(changing)
    expect(seen.values.map(({ size }) => size)).toEqual([1, 2])
  })

  describe('selects members', () => {
    const members = mapOf(web, second, database, memberOf('gone', { status: 'left' }))
    const namesOf = (criteria: Parameters<typeof filterMembers>[0]) =>
      observe(of(members).pipe(filterMembers(criteria))).values.map((map) => [...map.keys()])
    const everybody = ['web', 'web-2', 'db', 'gone']

    it.each<[Parameters<typeof filterMembers>[0], string[]]>([
      [{}, everybody],
      [{ name: undefined, status: undefined, tags: {} }, everybody],
      [{ name: 'web' }, ['web']],
      [{ name: /eb/ }, ['web', 'web-2']],
      [{ status: 'left' }, ['gone']],
      [{ status: ['left', 'alive', 'failed'] }, everybody],
      [{ status: [] }, []],
      [{ tags: { role: 'db' } }, ['db']],
      [{ tags: { role: /^w/ } }, ['web', 'web-2']],
      // A tag that a member does not have never matches.
      [{ tags: { note: '' } }, ['web']],
      [{ tags: { note: /.*/ } }, ['web']],
      [{ tags: { constructor: /./ } }, []],
      [{ name: /^web/, status: 'alive', tags: { role: 'web', note: '' } }, ['web']],
      [({ name }) => name.length === 3, ['web']],
    ])('by %p', (criteria, expected) => expect(namesOf(criteria)).toEqual([expected]))

    it('the same members each time, if a pattern has the flag g', () => {
      const criteria = { name: /eb/g, tags: { role: /b$/g } }
      for (let round = 0; round < 3; round++) expect(namesOf(criteria)).toEqual([['web', 'web-2']])
    })

    it('by the criteria as they were at the call', () => {
      const criteria = { status: ['left'] as ('left' | 'alive')[], tags: {} as Record<string, string> }
      const operator = filterMembers(criteria)
      criteria.status.push('alive')
      criteria.tags['role'] = 'none'
      expect([...(observe(of(members).pipe(operator)).values[0]?.keys() ?? [])]).toEqual(['gone'])
    })
  })

  it('errors when the function throws', () => {
    const error = new Error('broken on purpose')
    const broken = (): boolean => {
      throw error
    }
    expect(observe(of(mapOf(web)).pipe(filterMembers(broken))).error).toBe(error)
    const list = observe(filterMembers({})(of([web]) as never)) // as from members()
    expect(String(list.error)).toContain('use membersFiltered()')
  })

  const status =
    'filterMembers: the status, or each status of a list, must be one of none, alive, leaving, left, failed'
  it.each<[unknown, string]>([
    [{ role: 'web' }, 'the criteria of filterMembers: there is no "role"; valid: name, status, tags'],
    [{ status: 'dead' }, `${status}, not "dead"`],
    [{ status: ['alive', 'up'] }, `${status}, not "up"`],
    [{ status: null }, `${status}, not null`],
    [{ name: 7 }, 'filterMembers: the name must be a string, a list of strings or a RegExp, not 7'],
    [
      { tags: { weight: 5 } },
      'filterMembers: the tag "weight" must be a string, a list of strings or a RegExp, not 5',
    ],
    [{ tags: ['role'] }, 'the tags of filterMembers must be a plain object, not an array'],
    [
      { tags: new Map([['role', 'web']]) },
      'the tags of filterMembers must be a plain object, not [object Map]',
    ],
    [{ tags: null }, 'the tags of filterMembers must be a plain object, not null'],
    [
      undefined,
      'the criteria of filterMembers must be an object, not undefined: write { name, status, tags }',
    ],
    ['web', 'the criteria of filterMembers must be an object, not "web": write { name, status, tags }'],
    [/web/, 'filterMembers: say what is to match, as in { name: /web/ }'],
  ])('refuses %j at the call', (criteria, message) => {
    expect(thrown(() => filterMembers(criteria as MemberCriteria))).toEqual(new TypeError(message))
  })
})
