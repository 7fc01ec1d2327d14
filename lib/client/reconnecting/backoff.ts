/** Both in ms. */
export interface BackoffLimits {
  readonly initialDelay: number
  readonly maxDelay: number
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

  constructor(
    private readonly limits: BackoffLimits,
    private readonly random: () => number,
  ) {}

  /** In ms. */
  nextPause(): number {
    const { initialDelay, maxDelay } = this.limits
    const limit = Math.min(maxDelay, Math.max(initialDelay, 1) * 2 ** this.attempts++)
    return this.random() * limit
  }

  onConnected(now: number): void {
    this.connectedAt = now
  }

  onLoss(now: number): void {
    if (now - this.connectedAt >= STABLE_AFTER) this.attempts = 0
  }
}
