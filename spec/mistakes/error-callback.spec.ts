import {
  concat,
  concatMap,
  defer,
  firstValueFrom,
  forkJoin,
  lastValueFrom,
  map,
  merge,
  mergeMap,
  NEVER,
  Observable,
  of,
  Subject,
  switchMap,
} from 'rxjs'
import { hasErrorCallback } from '../../lib/support/unsent/error-callback'

// These specs fail if a release of RxJS renames `destination` or `partialObserver`.

type Source = Observable<unknown>

describe.each<[string, (source$: Source) => Source]>([
  ['no operator', (source$) => source$],
  ['merge', (source$) => merge(NEVER, source$)],
  ['concat', (source$) => concat(source$, NEVER)],
  ['forkJoin', (source$) => forkJoin([source$])],
  ['defer', (source$) => defer(() => source$)],
  ['mergeMap', (source$) => of(1).pipe(mergeMap(() => source$))],
  ['concatMap and map', (source$) => of(1).pipe(concatMap(() => source$.pipe(map(String))))],
  ['switchMap inside merge', (source$) => merge(NEVER, of(1).pipe(switchMap(() => source$)))],
])("behind %s, the program's error callback", (_, pipeline) => {
  const ignore = () => undefined

  function isFound(subscribe: (pipeline$: Source) => unknown): boolean | undefined {
    let found: boolean | undefined
    subscribe(pipeline(new Observable((subscriber) => void (found = hasErrorCallback(subscriber)))))
    return found
  }

  it.each<[string, (pipeline$: Source) => unknown]>([
    ['an observer with error', (pipeline$) => pipeline$.subscribe({ error: ignore })],
    ['a Subject', (pipeline$) => pipeline$.subscribe(new Subject())],
    ['firstValueFrom', (pipeline$) => firstValueFrom(pipeline$)],
    ['lastValueFrom', (pipeline$) => lastValueFrom(pipeline$)],
    ['forEach', (pipeline$) => pipeline$.forEach(ignore)],
  ])('is found in %s', (_, subscribe) => expect(isFound(subscribe)).toBe(true))

  it.each<[string, (pipeline$: Source) => unknown]>([
    ['a bare subscribe', (pipeline$) => pipeline$.subscribe()],
    ['a function', (pipeline$) => pipeline$.subscribe(ignore)],
    ['an observer without error', (pipeline$) => pipeline$.subscribe({ complete: ignore })],
  ])('is absent from %s', (_, subscribe) => expect(isFound(subscribe)).toBe(false))
})

it("does not take a field of the program's own observer for a link", () => {
  expect(hasErrorCallback({ destination: console })).toBe(false)
  expect(hasErrorCallback({ destination: 'db-1', error: console.error })).toBe(true)
})

it.each([
  [1, false],
  [95, false],
  [100, true],
  [200, true],
])(
  'after %i rounds of a poll that calls itself, a bare subscribe counts as handled: %s',
  (rounds, expected) => {
    let found: boolean | undefined
    const command$ = new Observable((subscriber) => void (found = hasErrorCallback(subscriber)))
    const poll = (left: number): Source => (left === 0 ? command$ : of(left - 1).pipe(switchMap(poll)))
    poll(rounds).subscribe()
    expect(found).toBe(expected)
  },
)
