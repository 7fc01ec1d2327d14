/**
 * The one listener of `exit` that all copies of serfx in a process share. `serfx/handler` is such a copy. It first
 * writes the queued requests of each open socket, or they would be lost, and then warns of commands that were not sent.
 */
import { type UnsentCommands, warnOfUnsent } from './unsent-warnings'

/** The first copy adds the listener, and it may be of another version. So the key and the fields must not change. */
interface ProcessState extends UnsentCommands {
  /** Functions that write what is waiting for an open socket, or warn of what cannot be written yet. */
  readonly writeAtExit: Set<() => void>
}

const STATE = Symbol.for('serfx.unsent')
let known: ProcessState | undefined

export function processState(): ProcessState {
  return (known ??= (Reflect.get(process, STATE) as ProcessState | undefined) ?? watchExit())
}

export const writeAtExit = (): Set<() => void> => processState().writeAtExit

function watchExit(): ProcessState {
  const state: ProcessState = { expected: new Map(), unwritten: new Set(), writeAtExit: new Set() }
  Object.defineProperty(process, STATE, { value: state })
  process.once('exit', (status) => {
    for (const write of state.writeAtExit) write()
    warnOfUnsent(state, status)
  })
  return state
}
