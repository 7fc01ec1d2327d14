import type { Clock, Timer } from '../../../lib/support/clock'
import { settle } from './settle'
import { turn } from './turn'

interface Entry {
  at: number
  callback: () => void
  held: boolean
}

/** Time that passes only when a spec says so. Everything that needs no time happens by itself. */
export class ManualClock implements Clock {
  #now = 0
  readonly #timers = new Set<Entry>()

  now(): number {
    return this.#now
  }

  after(delay: number, callback: () => void): Timer {
    const entry = { at: this.#now + delay, callback, held: false }
    this.#timers.add(entry)
    return {
      ref: () => void (entry.held = true),
      cancel: () => void this.#timers.delete(entry),
    }
  }

  /** The milliseconds until each timer fires, soonest first. `held` leaves out the timers that let the process end. */
  due({ held = false } = {}): number[] {
    return [...this.#timers]
      .filter((timer) => timer.held || !held)
      .map(({ at }) => at - this.#now)
      .sort((a, b) => a - b)
  }

  /** Lets so many milliseconds pass in which nothing happens, as during an `execSync`. Timers then fire late. */
  block(ms: number): void {
    this.#now += ms
  }

  /** Fires the timers that are due, as Node does at the start of a turn. */
  fire(): void {
    const due = [...this.#timers].filter(({ at }) => at <= this.#now).sort((a, b) => a.at - b.at)
    for (const timer of due) if (this.#timers.delete(timer)) timer.callback()
  }

  /** One synchronous step of a busy process, and the single turn of the event loop that follows it. */
  async step(ms: number): Promise<void> {
    this.block(ms)
    this.fire()
    await turn()
  }

  /** Lets so many milliseconds pass, with all that happens in them. Each timer fires at its time. */
  async pass(ms: number): Promise<void> {
    const end = this.#now + ms
    await settle()
    for (;;) {
      const [next] = [...this.#timers].sort((a, b) => a.at - b.at)
      if (!next || next.at > end) break
      this.#now = Math.max(this.#now, next.at)
      this.#timers.delete(next)
      next.callback()
      await settle()
    }
    this.#now = end
  }
}
