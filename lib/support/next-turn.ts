import * as timers from 'node:timers'

// The fake timers of a test replace `timers.setImmediate`, so this keeps the original function.
const { setImmediate } = timers

/**
 * Calls back when Node next runs its immediates. Its event loop fires the timers, reads the sockets, runs the
 * immediates, and begins again (libuv, `uv_run`). So it depends on the caller whether the sockets are read first:
 * - From a timer or from another `nextTurn`, they are.
 * - From a callback for I/O, such as a reply, or from a promise that it has resolved, they may not be.
 */
export const nextTurn = (callback: () => void): void => void setImmediate(callback)

/**
 * Resolves when Node has read the sockets of this process. This holds for any caller, because
 * the second `nextTurn` is called from the first.
 */
export const afterReading = (): Promise<void> => new Promise((resolve) => nextTurn(() => nextTurn(resolve)))
