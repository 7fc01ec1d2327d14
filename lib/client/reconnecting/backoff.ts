/** Both in ms. */
export interface BackoffLimits {
  readonly initialDelay: number
  readonly maxDelay: number
}

export interface Pause {
  /** In ms. */
  readonly duration: number
  /**
   * How much the attempt after the pause counts for `maxRetries`. If the pause was cut to half its length, it counts
   * half, so that a short `timeout` does not make the client give up sooner.
   */
  readonly weight: number
}

/** After a connection that has lasted this long, in ms, the limit of the pause begins at `initialDelay` again. */
const STABLE_AFTER = 1_000

/**
 * Calculates the pause before the next attempt to connect: a random time, up to a limit that doubles with each attempt.
 * A short connection does not reset the limit, because an agent may accept each connection and crash again.
 */
export class Backoff {
  private attempts = 0
  private connectedAt = 0

  /** @param longestPause In ms. With a longer pause, commands that wait could time out although the agent is back. */
  constructor(
    private readonly limits: BackoffLimits,
    private readonly longestPause: number,
    private readonly random: () => number,
  ) {}

  nextPause(): Pause {
    const { initialDelay, maxDelay } = this.limits
    const limit = Math.min(maxDelay, Math.max(initialDelay, 1) * 2 ** this.attempts)
    const weight = Math.min(1, this.longestPause / limit)
    this.attempts += weight
    return { duration: this.random() * Math.min(limit, this.longestPause), weight }
  }

  onConnected(now: number): void {
    this.connectedAt = now
  }

  onLoss(now: number): void {
    if (now - this.connectedAt >= STABLE_AFTER) this.attempts = 0
  }
}
