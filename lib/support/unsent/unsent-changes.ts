/** Tracks the changes, such as an `event`, that have been subscribed but not written, for the warning at the exit. */
import { processState, writeAtExit } from './exit-hook'
import { nextTurn } from '../next-turn'
import { methodOf, notWritten } from './unsent-warnings'
import { warnAtExit } from '../warning'

/**
 * The commands that change something, as the wire names them. Scripts must not load protocol/commands.ts, so a spec
 * ties this list to it.
 */
export const CHANGES: ReadonlySet<string> = new Set([
  'event',
  'tags',
  'join',
  'force-leave',
  'leave',
  'install-key',
  'use-key',
  'remove-key',
])

/** Called when a command begins. Returns a function to call at its end, if there is a need. */
export function expectWrite(command: string): (() => void) | undefined {
  if (!CHANGES.has(command)) return undefined
  processState().unwritten.add(command)
  // `close()` may end the command just before `process.exit`. Its error is then never printed.
  let isFirstTurn = true
  nextTurn(() => (isFirstTurn = false))
  return () => (isFirstTurn ? nextTurn(() => onWritten(command)) : onWritten(command))
}

/** Like `expectWrite`, for a command that waits before it begins. Returns a function to call when the wait ends. */
export function expectLaterWrite(command: string): () => void {
  const warn = (): void => {
    if (!process.exitCode) warnAtExit(notWritten(methodOf(command)))
  }
  writeAtExit().add(warn)
  return () => writeAtExit().delete(warn)
}

export const onWritten = (command: string): void => void processState().unwritten.delete(command)

/** The methods whose commands the program has subscribed to without an `error` callback. */
const unhandled = new Set<string>()

export const onNoErrorCallback = (method: string): void => void unhandled.add(method)

/**
 * Called when connecting has failed, which Node can report within the first turn. A program that gets this error needs
 * no warning. Without a callback, RxJS only throws it from a timer, and `process.exit` can come first.
 * Source: RxJS, internal/util/reportUnhandledError.ts.
 */
export function onConnectFailed(command: string): void {
  if (!unhandled.has(methodOf(command))) onWritten(command)
}
