/**
 * Recognizes the latest lines of an agent's log, which the agent sends again on each new connection. Each line begins
 * with its time, in seconds, so a line from a later second never looks like a repeated one. If the log has the same
 * line twice within a second, the agent sends both again.
 */
export class RepeatedRecords {
  /** The latest records. A record that the agent repeats is not added again. */
  private readonly latest: unknown[] = []
  /** The records that the agent may still repeat on this connection. */
  private expected: unknown[] = []

  /** @param kept How many records an agent keeps. */
  constructor(private readonly kept: number) {}

  /** To be called when the agent sends its records over a new connection. */
  restart(): void {
    this.expected = [...this.latest]
  }

  /** Whether the agent has repeated the record. Remembers a new record. */
  isRepeat(record: unknown): boolean {
    const index = this.expected.indexOf(record)
    if (index !== -1) {
      this.expected.splice(index, 1)
      return true
    }
    this.latest.push(record)
    if (this.latest.length > this.kept) this.latest.shift()
    return false
  }
}
