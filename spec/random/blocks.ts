import { turn } from '../support/time/turn'
import { block, now, sleep } from './virtual-time'

/** The manual's limit for the extension of a timeout, in ms. */
export const LONGEST_EXTENSION = 5_000

/** Blocks the process, and knows how much delay that excuses. */
export class Blocks {
  private readonly past: { from: number; to: number }[] = []

  constructor(private readonly afterEach: () => void) {}

  /**
   * The first block begins at once.
   * @param gap The ms between two blocks. 0 is a single turn of the event loop.
   */
  async repeat(length: number, times: number, gap: number): Promise<void> {
    for (let done = 0; done < times; done++) {
      if (done > 0) await (gap > 0 ? sleep(gap) : turn())
      this.past.push({ from: now(), to: now() + length })
      block(length)
      this.afterEach()
    }
  }

  /** Resolves when this many ms have passed without a block. */
  async noneFor(ms: number): Promise<void> {
    const { length } = this.past
    await sleep(ms)
    if (this.past.length > length) await this.noneFor(ms)
  }

  /** The ms between these times in which the process was not blocked. */
  unblockedSince(began: number, ended = now()): number {
    const overlaps = this.past.map(({ from, to }) => Math.max(0, Math.min(to, ended) - Math.max(from, began)))
    return ended - began - sum(overlaps)
  }

  /** By how many ms the blocks since this time, and those just before it, can extend a timeout. */
  extensionSince(began: number): number {
    const recent = this.past.filter(({ to }) => to + LONGEST_EXTENSION >= began)
    return sum(recent.map(({ from, to }) => Math.min(to - from, LONGEST_EXTENSION)))
  }

  /** Whether a block can have delayed something that began and ended at these times. */
  anyDuring(began: number, ended: number): boolean {
    return this.past.some(({ to }) => to >= began && to <= ended)
  }

  /** Whether there has been a block since this time, or just before it. */
  anySince(began: number): boolean {
    return this.extensionSince(began) > 0
  }
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0)
