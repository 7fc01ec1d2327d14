import * as timers from 'node:timers'

// The fake timers of a test replace these functions, so this keeps the original ones.
const { setTimeout, clearTimeout } = timers

/** Calls back after `delay` ms of real time, without keeping the process alive. Returns a function that cancels it. */
export function realTimeout(delay: number, callback: () => void): () => void {
  const timer = setTimeout(callback, delay).unref()
  return () => clearTimeout(timer)
}
