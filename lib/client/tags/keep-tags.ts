import {
  catchError,
  combineLatest,
  concat,
  concatMap,
  defer,
  EMPTY,
  endWith,
  ignoreElements,
  merge,
  type Observable,
  of,
  repeat,
  switchMap,
  takeUntil,
  tap,
} from 'rxjs'
import { checkDictionary } from '../../support/arguments'
import { nameInErrors } from '../../connection/connection-errors'
import { RpcError } from '../../errors'
import { respond } from '../../events/respond'
import type { Run } from '../../protocol/call'
import { statsCall } from '../../protocol/calls/agent'
import { streamCall } from '../../protocol/calls/events'
import { queryCall } from '../../protocol/calls/queries'
import { tagsCall } from '../../protocol/calls/tags'
import { after$ } from '../../support/clock'
import type { NodeTags, Tags } from './node-tags'

/** How `keepTags` ends. */
export interface KeepTagsOptions {
  /**
   * When this Observable emits, the tags are removed, and `keepTags` completes. Tags that another program on the node
   * keeps with `keepTags` stay. The removal takes about a second, and never more than 5 s.
   */
  until?: Observable<unknown> | undefined
}

/**
 * A program sends this query before its `keepTags` removes tags, to ask the other programs on the node which of them
 * they keep too. They answer at once or not at all.
 */
export const KEPT_TAGS_QUERY = 'keep-tags'

/** The pause between two checks of the tags, in ms. */
const CHECK_INTERVAL = 3_000
/** How long the last change before the end may take, in ms. */
const LAST_CHANGE_TIMEOUT = 5_000
/** How long `keepTags` waits for the answers to {@link KEPT_TAGS_QUERY}, in ms. */
const KEPT_TAGS_TIMEOUT = 1_000

export const checkedTags = (tags: Tags): Tags => checkDictionary(tags, 'the tags of keepTags')

/** See `Client.keepTags`. */
export const keepTagsOf = (
  node: NodeTags,
  tags$: Observable<Tags>,
  until$: Observable<unknown>,
): Observable<void> => defer(() => new TagKeeper(node).keep(tags$, until$)).pipe(nameInErrors('keepTags'))

/** Checks the tags of the node again and again, and corrects wrong tags. */
class TagKeeper {
  /** The value that each tag is to have. `undefined` means that the tag is to be removed. */
  private readonly wanted = new Map<string, string | undefined>()
  /** Whether all wanted tags have been set or removed since `tags$` last emitted. */
  private allSet = false
  /** The tags of the node at the previous check. */
  private previous = new Map<string, string>()

  constructor(private readonly node: NodeTags) {}

  keep(tags$: Observable<Tags>, until$: Observable<unknown>): Observable<void> {
    const { changes$, clock, dispatcher, status$ } = this.node
    const wanted$ = tags$.pipe(tap((tags) => this.want(checkedTags(tags))))
    const check$ = dispatcher
      .runSteps('keepTags', (run) => this.check(run))
      .pipe(
        catchError((error: unknown) => {
          if (error instanceof RpcError && error.reason === 'TOO_LARGE') throw error
          return EMPTY // The next check tries again.
        }),
      )
    const checks$ = combineLatest([status$, wanted$]).pipe(
      switchMap(([status]) =>
        status === 'ready' ? check$.pipe(repeat({ delay: () => after$(CHECK_INTERVAL, clock) })) : EMPTY,
      ),
    )
    const clientChanges$ = changes$.pipe(tap(({ set, removed }) => this.adopt(set, removed)))
    // This stream completes when the client begins to end. Until then it keeps the client connected, and delivers the
    // questions of other programs on the node.
    const clientEnded$ = dispatcher.run(streamCall(`query:${KEPT_TAGS_QUERY}`)).pipe(
      respond(({ text }) => this.answerOthers(text), { onError: () => undefined }),
      ignoreElements(),
      endWith(undefined),
    )
    const stopped$ = until$.pipe(tap(() => this.want({})))
    return concat(
      merge(checks$, clientChanges$.pipe(ignoreElements())).pipe(takeUntil(merge(clientEnded$, stopped$))),
      defer(() => this.lastChange()),
    )
  }

  private want(tags: Tags): void {
    for (const tag of this.wanted.keys()) this.wanted.set(tag, undefined)
    for (const [tag, value] of Object.entries(tags)) this.wanted.set(tag, asReturned(value))
    this.allSet = false
  }

  /** Adopts the changes that the same client makes with `tags()`, so that the next check does not undo them. */
  private adopt(set: Tags, removed: readonly string[]): void {
    for (const tag of removed) this.wanted.delete(tag)
    for (const [tag, value] of Object.entries(set))
      if (this.wanted.has(tag)) this.wanted.set(tag, asReturned(value))
  }

  /** Emits when the tags of the latest value of `tags$` are set, and each time some had to be set again. */
  private check(run: Run): Observable<void> {
    return this.node.inTurn(run(statsCall()).pipe(concatMap(({ tags }) => this.correct(run, tags))))
  }

  private correct(run: Run, tags: Tags): Observable<void> {
    const found = new Map(Object.entries(tags))
    const wrong = [...this.wanted].filter(([tag, value]) => {
      const current = found.get(tag)
      if (current === value) return false
      // During an upgrade, the next release of this program may already run and have set a value of its own. So a
      // different value is only corrected if two checks in a row find it, which gives this program time to end.
      return !this.allSet || current === undefined || current === this.previous.get(tag)
    })
    this.previous = found
    if (wrong.length === 0 && this.allSet) return EMPTY
    const set = wrong.filter((entry): entry is [string, string] => entry[1] !== undefined)
    const remove = wrong.filter(([, value]) => value === undefined).map(([tag]) => tag)
    const corrected$ = wrong.length === 0 ? of(undefined) : run(tagsCall(Object.fromEntries(set), remove))
    return corrected$.pipe(tap(() => this.onAllSet()))
  }

  private onAllSet(): void {
    this.allSet = true
    // From now on another program may set the tags that have been removed.
    for (const [tag, value] of this.wanted) if (value === undefined) this.wanted.delete(tag)
  }

  /** Called before `keepTags` completes: sets and removes the tags that no check has changed yet. */
  private lastChange(): Observable<never> {
    const { clock, dispatcher } = this.node
    if (this.allSet || this.wanted.size === 0) return EMPTY
    return dispatcher
      .runSteps('keepTags', (run) => concat(this.excludeTagsOfOthers(run), this.check(run)))
      .pipe(
        ignoreElements(),
        catchError(() => EMPTY),
        takeUntil(after$(LAST_CHANGE_TIMEOUT, clock)),
      )
  }

  /**
   * Before tags are removed: asks the other programs on the node which of these tags they keep too, so that those tags
   * do not disappear for some seconds. An agent accepts only the first answer, so a third program sets its tags again
   * with its next check.
   */
  private excludeTagsOfOthers(run: Run): Observable<never> {
    const removed = [...this.wanted.keys()].filter((tag) => this.wanted.get(tag) === undefined)
    if (removed.length === 0) return EMPTY
    return run(statsCall()).pipe(
      concatMap(({ agent }) => {
        const options = { filterNodes: [agent.name], timeout: KEPT_TAGS_TIMEOUT }
        return run(queryCall(KEPT_TAGS_QUERY, JSON.stringify(removed), options))
      }),
      tap((answer) => {
        const kept = answer.type === 'response' ? (JSON.parse(answer.text) as string[]) : []
        for (const tag of kept) this.wanted.delete(tag)
      }),
      ignoreElements(),
      catchError(() => EMPTY),
    )
  }

  /** Answers {@link excludeTagsOfOthers} of another program with the tags that this program keeps too. */
  private answerOthers(question: string): string | undefined {
    const kept = (JSON.parse(question) as string[]).filter((tag) => this.wanted.get(tag) !== undefined)
    return kept.length > 0 ? JSON.stringify(kept) : undefined
  }
}

/** A tag as the agent returns it, with U+FFFD in place of half a surrogate pair. */
const asReturned = (value: string): string => Buffer.from(value).toString()
