import * as fc from 'fast-check'
import { from, scan, Subject, take } from 'rxjs'
import { type Member, type MemberChange, memberChanges, type MemberStatus } from 'serfx'
import { memberOf } from '../support/agents/member-of'
import { observe } from '../support/observe/recording'
import { marbles } from '../support/time/marbles'

type Members = ReadonlyMap<string, Member>
const mapOf = (...members: Member[]): Members => new Map(members.map((member) => [member.name, member]))

const [a, b, c, d] = [memberOf('a'), memberOf('b'), memberOf('c'), memberOf('d')]
const b2 = memberOf('b', { status: 'failed' })
const maps = { o: mapOf(), a: mapOf(a), x: mapOf(a, b), y: mapOf(c, b2, d) }
/** A small letter is a member that was added, a capital one that was removed, and `u` an updated one. */
const changes: Record<string, MemberChange> = {
  ...{ a: { type: 'added', member: a }, b: { type: 'added', member: b } },
  ...{ c: { type: 'added', member: c }, d: { type: 'added', member: d } },
  ...{ A: { type: 'removed', member: a }, u: { type: 'updated', member: b2, previous: b } },
}

describe('memberChanges', () => {
  it.each([
    ['every member of the first map', '-x---|', '-(ab)|'],
    ['removed members first, then updated ones, then added ones', '-x---y-----|', '-(ab)(Aucd)|'],
    ['nothing for an empty or an equal first map', '-o-x---x-|', '---(ab)--|'],
    ['a member that goes and comes back', '-a-o-a-|', '-a-A-a-|'],
    ['an error', '-a-#', '-a-#'],
  ])('emits %s', (_name, source, expected) => {
    marbles(({ cold, expectObservable }) => {
      expectObservable(cold(source, maps).pipe(memberChanges())).toBe(expected, changes)
    })
  })

  it('unsubscribes from its source at once, in the middle of a map too', () => {
    marbles(({ cold, expectObservable, expectSubscriptions }) => {
      const source$ = cold('-x---y---|', maps)
      expectObservable(source$.pipe(memberChanges(), take(1))).toBe('-(a|)', changes)
      expectSubscriptions(source$.subscriptions).toBe('^!')
    })
  })

  it('begins without members for each subscriber', () => {
    marbles(({ hot, expectObservable }) => {
      const changes$ = hot('-a---x---|', maps).pipe(memberChanges())
      expectObservable(changes$).toBe('-a---b---|', changes)
      expectObservable(changes$, '--^').toBe('-----(ab)|', changes)
    })
  })

  it('finishes a map before the next one, which a subscriber has caused', () => {
    const maps$ = new Subject<Members>()
    const seen: MemberChange[] = []
    maps$.pipe(memberChanges()).subscribe((change) => {
      seen.push(change)
      if (seen.length === 1) maps$.next(mapOf(b2))
    })
    maps$.next(mapOf(a, b))
    expect(seen).toEqual([changes['a'], changes['b'], changes['A'], changes['u']])
  })

  it('sees the changes of one Map that its source changes and emits again', () => {
    const maps$ = from(['a', 'b', 'c']).pipe(
      scan((members, name) => members.set(name, memberOf(name)), new Map<string, Member>()),
    )
    const seen = observe(maps$.pipe(memberChanges())).values
    expect(seen.map(({ type, member }) => `${type} ${member.name}`)).toEqual([
      'added a',
      'added b',
      'added c',
    ])
  })

  it('errors for the list of members()', () => {
    const { error } = observe(from([[memberOf('a')] as never]).pipe(memberChanges()))
    expect(error).toEqual(new TypeError('memberChanges follows membership(), not members()'))
  })

  it('yields the newest map if all changes are applied in order, whatever happens', async () => {
    // Few names, so that members go, come back and change.
    const statuses: MemberStatus[] = ['alive', 'failed', 'left']
    const pool = ['a', 'b', 'c', 'd', 'e'].flatMap((name) =>
      statuses.map((status) => memberOf(name, { status })),
    )
    const history = fc.array(fc.array(fc.constantFrom(...pool)).map((members) => mapOf(...members)))
    await fc.assert(
      fc.property(history, (all) => {
        const applied = new Map<string, Member>()
        for (const { type, member, previous } of observe(from(all).pipe(memberChanges())).values) {
          expect(applied.get(member.name)).toBe(type === 'removed' ? member : previous)
          if (type === 'removed') applied.delete(member.name)
          else applied.set(member.name, member)
        }
        expect(applied).toEqual(new Map(all.at(-1)))
      }),
    )
  })
})
