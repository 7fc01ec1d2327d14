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
 * Whether the observer at the end of a pipeline has an `error` callback. An operator such as `merge` subscribes with a
 * subscriber that always has one, but only passes the error on.
 * @param observer The first argument of `subscribe`.
 */
export function hasErrorCallback(observer: unknown): boolean {
  let link = observer as Link | null | undefined
  while (link?.destination && isSubscription(link)) link = link.destination
  return Boolean((link?.partialObserver ?? link)?.error)
}
