import { randomUUID } from 'node:crypto'
import { lstatSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { type History, historyText, parseHistory } from './history'
import { messageOf } from './message-of'
import { addressOf, DEFAULT_LISTEN, type ListenAddress } from './options'

/** How often changes are saved, in ms. */
const SAVE_INTERVAL = 10_000
/** How old the saved time of the agent's last answer may get while nothing else changes, in ms. */
const HEARD_INTERVAL = 600_000

/**
 * The path of the file, in the user's folder for the state of programs. There is none for a user without a home, as in
 * some containers, and none with port 0, because the next start would listen on another port.
 */
export function historyFileOf(agent: string, listen: ListenAddress): string | undefined {
  if (listen.port === 0) return undefined
  try {
    const folder = process.env['XDG_STATE_HOME'] || join(homedir(), '.local/state')
    const name = addressOf(listen) === DEFAULT_LISTEN ? agent : `${agent} ${addressOf(listen)}`
    return join(folder, 'serfx-dashboard', `${encodeURIComponent(name)}.jsonl`)
  } catch {
    return undefined
  }
}

/** The history is empty if the file cannot be read. `keepSaving` then reports the reason. */
export function readHistory(file: string): History {
  try {
    return readOwnFile(file)
  } catch {
    return { events: [], members: [] }
  }
}

/** Saves the history whenever it has changed, until `stop`. `save` does it at once. */
export function keepSaving(file: string, current: () => History): { save: () => void; stop: () => void } {
  let saved: string | undefined
  let hasWarned = false
  const save = () => {
    try {
      writeHistory(file, current())
      saved = fingerprintOf(current())
      hasWarned = false
    } catch (error) {
      if (!hasWarned) console.error(`Events and members are not kept for the next start: ${messageOf(error)}`)
      hasWarned = true
    }
  }
  const timer = setInterval(() => {
    if (fingerprintOf(current()) !== saved) save()
  }, SAVE_INTERVAL)
  return { save, stop: () => clearInterval(timer) }
}

/** Leaves out the round trips, which change all the time. */
const fingerprintOf = ({ heard = 0, events, members }: History): string =>
  [Math.floor(heard / HEARD_INTERVAL), events[0]?.id, ...members.map(({ status }) => status)].join()

/** Throws if something else has this path. */
function readOwnFile(file: string): History {
  const found = lstatSync(file, { throwIfNoEntry: false })
  const history =
    found?.isFile() === false ? undefined : parseHistory(found ? readFileSync(file, 'utf8') : '')
  if (history) return history
  throw new Error(`${file} is not a file of the dashboard. Move it away, or set XDG_STATE_HOME.`)
}

/** Only the user can read the file. The old one stays until the new one is complete. */
function writeHistory(file: string, history: History): void {
  readOwnFile(file)
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
  const draft = join(dirname(file), `${randomUUID()}.tmp`)
  try {
    writeFileSync(draft, historyText(history), { mode: 0o600, flag: 'wx', flush: true })
    renameSync(draft, file)
  } finally {
    rmSync(draft, { force: true })
  }
}
