import { isSubscription } from '../type-guards'

/**
 * An observer, or one of the objects that RxJS puts before it. RxJS has no public way from these to the observer, so a
 * spec checks the two fields. Source: rxjs 7, internal/Subscriber.ts.
 */
interface Link {
  /** The next link after a subscriber, such as that of an operator. */
  readonly destination?: Link
  /** The program's observer, in the last link. */
  readonly partialObserver?: Link
  readonly error?: unknown
}

/**
 * A poll that calls itself grows by a link in each round, so following them all would make each round slower. A longer
 * pipeline counts as handled, because the search then stops at a subscriber, which has a method `error`.
 */
const MAX_LINKS = 100

/**
 * Whether the observer at the end of a pipeline has an `error` callback. An operator such as `merge` subscribes with a
 * subscriber that always has one, but only passes the error on.
 * @param observer The first argument of `subscribe`.
 */
export function hasErrorCallback(observer: unknown): boolean {
  let link = observer as Link | null | undefined
  for (let left = MAX_LINKS; left > 0 && link?.destination && isSubscription(link); left--)
    link = link.destination
  return Boolean((link?.partialObserver ?? link)?.error)
}
