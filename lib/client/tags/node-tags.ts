import { defer, finalize, from, type Observable, Subject, switchMap, tap } from 'rxjs'
import { checkDictionary } from '../../support/arguments'
import { tagsCall } from '../../protocol/calls/tags'
import type { Dispatcher } from '../running/dispatcher'

/** The tags of a node, by name. */
export type Tags = Record<string, string>

interface TagChange {
  readonly set: Tags
  readonly removed: readonly string[]
}

/** Changes the tags of the agent's node, one change at a time. */
export class NodeTags {
  private readonly changes = new Subject<TagChange>()
  /** Emits the tags that each `tags()` call has set and removed. */
  readonly changes$: Observable<TagChange> = this.changes
  /** Resolves when all changes that have been subscribed so far have ended. */
  private idle: Promise<void> = Promise.resolve()
  private unfinished = 0

  constructor(private readonly dispatcher: Dispatcher) {}

  /** See `Client.tags`. */
  change(tags: Tags, remove: readonly string[]): Observable<void> {
    const set = checkDictionary(tags, 'the tags to set')
    const call = tagsCall(set, remove)
    const removed = remove.filter((tag) => !Object.hasOwn(set, tag))
    return this.dispatcher.runSteps('tags', (run) =>
      this.inTurn(run(call)).pipe(tap(() => this.changes.next({ set, removed }))),
    )
  }

  /**
   * Subscribes to a change when all earlier changes have ended. An agent reads all its tags and then writes them, so it
   * can lose one of two changes that arrive together. Source: agent/ipc.go, `handleTags`.
   */
  inTurn<T>(change$: Observable<T>): Observable<T> {
    return defer(() => {
      const { idle } = this
      let end = (): void => undefined
      const ended = new Promise<void>((resolve) => (end = resolve))
      this.idle = idle.then(() => ended)
      const inTurn$ = this.unfinished++ === 0 ? change$ : from(idle).pipe(switchMap(() => change$))
      return inTurn$.pipe(
        finalize(() => {
          this.unfinished--
          end()
        }),
      )
    })
  }
}
