import type { Clock } from '../../support/clock'
import type { QueryEvent } from '../../events/event'

/**
 * How long `drain()` waits for somebody to answer a query, in ms from its arrival. The event does not say for how long
 * the agent accepts answers. The default in a small cluster is 3.2 s. Source: serf/query.go, `DefaultQueryTimeout`.
 */
const ANSWER_WINDOW = 5_000

/**
 * A program sends this query when its `keepTags` ends. The query asks the other programs on the node which of these
 * tags they keep too. They answer at once or not at all, so `drain()` does not wait for an answer.
 */
export const KEPT_TAGS_QUERY = 'keep-tags'

type Query = Pick<QueryEvent, 'name' | 'ltime'>

/** The id of a query is not part of its key, because each stream that selects the query gives it a different id. */
const keyOf = ({ name, ltime }: Query): string => `${ltime} ${name}`

interface RecentQuery {
  readonly name: string
  /** Whether `drain()` need not wait for this query, because it was answered or the time for an answer has passed. */
  done: boolean
  /** Set if `drain()` waits for the answer to this query. */
  release?: () => void
}

/** The answers that a client owes to the queries that have reached its subscribers. `drain()` waits for them. */
export class OwedAnswers {
  private readonly recent = new Map<string, RecentQuery>()
  /** How many answers hold the connection. */
  private count = 0

  constructor(
    private readonly connection: { hold(name: string): () => void },
    private readonly clock: Clock,
  ) {}

  /** Whether no answer holds the connection. Before a drain, only answers that have begun hold it. */
  get areDone(): boolean {
    return this.count === 0
  }

  onQuery(query: Query): void {
    const key = keyOf(query)
    if (query.name === KEPT_TAGS_QUERY || this.recent.has(key)) return
    const arrived = { name: query.name, done: false }
    this.recent.set(key, arrived)
    this.clock.after(ANSWER_WINDOW, () => {
      this.recent.delete(key)
      markDone(arrived)
    })
  }

  /**
   * Holds the connection until the returned function is called. Call that function with `true` if the agent has
   * accepted the answer. Otherwise `drain()` goes on waiting, because another subscriber may still answer.
   */
  beginAnswer(query: Query): (accepted?: boolean) => void {
    const release = this.holdFor(query.name)
    return (accepted = false) => {
      release()
      const arrived = this.recent.get(keyOf(query))
      if (accepted && arrived) markDone(arrived)
    }
  }

  /** Called when a drain begins. The queries that have arrived so far, but are not answered yet, now hold it up. */
  holdForUnanswered(): void {
    for (const query of this.recent.values()) if (!query.done) query.release = this.holdFor(query.name)
  }

  private holdFor(query: string): () => void {
    const release = this.connection.hold(`the answer to ${JSON.stringify(query)}`)
    this.count++
    return () => {
      this.count--
      release()
    }
  }
}

function markDone(query: RecentQuery): void {
  if (query.done) return
  query.done = true
  query.release?.()
}
