import * as timers from 'node:timers'

// The fake timers of a test replace `timers.setImmediate`, so this keeps the original function.
const { setImmediate } = timers

/** Calls back in the next turn of the event loop, after the sockets have been read. */
export const nextTurn = (callback: () => void): void => void setImmediate(callback)

/**
 * Resolves when the clients of this process have read everything that was sent to them. This takes two turns, because
 * Node may start the next turn without reading the sockets first.
 */
export const afterReading = (): Promise<void> => new Promise((resolve) => nextTurn(() => nextTurn(resolve)))
