/**
 * Replaces the timers of the process. The sockets stay real, but whenever the process has nothing to do, the time jumps
 * to the next timer. So a sequence passes through minutes of timeouts in a few ms, also on a busy machine.
 */
import { createHook } from 'node:async_hooks'
import { setTimeout as realTimeout } from 'node:timers'
import type { Clock } from '../../lib/support/clock'
import { block as blockRealTime } from '../support/time/blocked'

/** A write to a loopback socket is read within two turns of the event loop. */
const IDLE_TURNS = 3

const timers = new Set<VirtualTimer>()
let time = Date.UTC(2030, 0)

class VirtualTimer {
  at: number
  holdsProcess = false

  constructor(
    private readonly callback: () => void,
    private readonly delay = 0,
    private readonly repeats = false,
    readonly owner?: Clock,
  ) {
    this.at = this.nextTime()
    timers.add(this)
  }

  ref(): void {
    this.holdsProcess = true
  }

  cancel(): void {
    timers.delete(this)
  }

  fire(): void {
    if (!timers.has(this) || this.at > time) return
    if (this.repeats) this.at = this.nextTime()
    else this.cancel()
    this.callback()
  }

  private nextTime(): number {
    return time + Math.max(1, Math.ceil(this.delay))
  }
}

export const now = (): number => time

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => new VirtualTimer(resolve, ms))

/** Lets time pass in which nothing runs. Node's own timers then fire the overdue ones, before the sockets are read. */
export function block(ms: number): void {
  time += ms
  const overdue = [...timers].filter(({ at }) => at <= time).sort((a, b) => a.at - b.at)
  for (const timer of overdue) realTimeout(() => timer.fire(), 1)
  if (overdue.length > 0) blockRealTime(2) // This makes the real timers overdue too.
}

/** The clock of one client, which knows that client's timers. */
export class VirtualClock implements Clock {
  readonly now = now

  after(delay: number, callback: () => void): VirtualTimer {
    return new VirtualTimer(callback, delay, false, this)
  }

  get timers(): VirtualTimer[] {
    return [...timers].filter(({ owner }) => owner === this)
  }

  get holdsProcess(): boolean {
    return this.timers.some(({ holdsProcess }) => holdsProcess)
  }
}

/** Forgets the timers that an earlier sequence has left behind. */
export const clearTimers = (): void => timers.clear()

/** Cannot be undone, and keeps the process alive. */
export function startVirtualTime(): void {
  const clear = (timer?: VirtualTimer): void => timer?.cancel()
  Object.assign(globalThis, {
    setTimeout: (callback: () => void, delay?: number) => new VirtualTimer(callback, delay),
    setInterval: (callback: () => void, delay?: number) => new VirtualTimer(callback, delay, true),
    clearTimeout: clear,
    clearInterval: clear,
  })
  Date.now = performance.now = now

  let callbacks = 0
  let idleTurns = 0
  createHook({ before: () => callbacks++ }).enable()
  setImmediate(function turn() {
    idleTurns = callbacks > 1 ? 0 : idleTurns + 1 // This function is a callback too.
    callbacks = 0
    if (idleTurns >= IDLE_TURNS && timers.size > 0) {
      time = Math.max(time, Math.min(...Array.from(timers, ({ at }) => at)))
      for (const timer of timers) if (timer.at === time) setImmediate(() => timer.fire())
    }
    setImmediate(turn)
  })
}
