import type { Subject, Subscription } from 'rxjs'
import type { ClientStatus, MembershipOptions, SerfError } from 'serfx'

/** One subscription of a call. `retry` and `repeat` make a new one each time. */
export interface Use extends Facts {
  /** A key of `CALLS`. */
  readonly call: string
  /** Unique in the sequence. A call with an effect sends it to the agent. */
  readonly id: string
  readonly began: number
  /** The world's `calm` and `neverGivesUp` at the beginning. */
  readonly calm: object | undefined
  readonly neverGivesUp: boolean
  /** Whether the client had already begun to end. */
  readonly isLate: boolean
  /** The client's status at the beginning, and how often it had been `ready`. */
  readonly status: ClientStatus
  readonly connections: number
  readonly values: unknown[]
  /** Of the whole pipeline. */
  readonly subscription: Subscription
  ended?: 'completed' | 'failed' | 'unsubscribed'
  endedAt?: number
  error?: SerfError
  /** For `membership`: the time of the latest fault before which its map was up to date. */
  currentAt?: number
  /** Whether it was unsubscribed while it still waited for its first connection. */
  wasCancelled?: boolean
}

/** What a call tells the promises about itself. */
export interface Facts {
  /** Whether it runs until it is stopped. */
  isEndless?: boolean
  /** How many commands it sends one after another, and how many of them are queries. */
  commands?: number
  queries?: number
  /** How often its id may reach an agent. */
  effects?: number
  /** The filter of the stream that it subscribes to at once, as the agent gets it. */
  filter?: string
  /** For `drain`. */
  timeout?: number | undefined
  /** For `gather`. */
  atLeast?: number | undefined
  /** For `tags`: the name of a tag that it sets. */
  tag?: string
  /** For `lookup` and `ask`. */
  member?: string
  /** For `membership`. */
  options?: MembershipOptions
  keeper?: Keeper
  server?: Server
}

/** A `keepTags`. All compete for the tag `role`, and each of their values also has a tag of its own. */
export interface Keeper {
  readonly tags$: Subject<Record<string, string>>
  readonly until$: Subject<void>
  readonly untilDraining: boolean
  /** The own tag of each value, oldest first. */
  readonly names: string[]
  /** When `until$` has emitted. */
  releasedAt?: number
}

/** A pipeline that handles queries. */
export interface Server {
  /** Whether it answers the queries that reach it. */
  readonly answers: boolean
  readonly arrived: ArrivedQuery[]
  /** When `respond` has passed on each query, by its payload: after a confirmed or failed answer, or without one. */
  readonly passedOnAt: Map<string, number>
  /** What `respond` has passed to `onError`. */
  readonly errors: SerfError[]
}

/** A query that has entered a pipeline. */
export interface ArrivedQuery {
  readonly text: string
  readonly at: number
  /** The world's `calm` at that time. */
  readonly calm: object | undefined
}
