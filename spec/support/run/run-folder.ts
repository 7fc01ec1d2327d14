/** A folder that all specs of one run of jest share, in whichever worker they run. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { block } from '../time/blocked'

/** jest passes the environment on to its workers. */
const VARIABLE = 'SERFX_SPEC_FOLDER'
/** How long to wait for the work of another worker, in ms. */
const DEADLINE = 600_000

export const isInJest = (): boolean => VARIABLE in process.env

export function runFolder(): string {
  const folder = process.env[VARIABLE]
  if (folder === undefined) throw new Error('the folder is made by the globalSetup of jest.config.ts')
  return folder
}

export function makeRunFolder(): void {
  process.env[VARIABLE] = temporaryFolder('serfx-specs-')
}

/**
 * A new folder, by the path that programs report. On macOS, `tmpdir()` is behind a link. On Windows, it can contain a
 * short name such as `RUNNER~1`, which only `native` expands. TypeScript uses that too (`realpath` in its sys.ts).
 */
export function temporaryFolder(prefix: string): string {
  return realpathSync.native(mkdtempSync(join(tmpdir(), prefix)))
}

export function removeRunFolder(): void {
  rmSync(runFolder(), { recursive: true, force: true })
}

/** The first caller of a run does the work. All others block until it is done, and throw too if it has failed. */
export function oncePerRun(name: string, work: () => void): void {
  const lock = join(runFolder(), `.${name}`)
  const result = join(lock, 'result')
  // This returns `undefined` if the folder exists.
  if (mkdirSync(lock, { recursive: true }) !== undefined) {
    writeFileSync(`${result}.new`, failureOf(work))
    renameSync(`${result}.new`, result)
  }
  for (let waited = 0; !existsSync(result); waited += 50) {
    if (waited > DEADLINE) throw new Error(`another worker has not finished the ${name}`)
    block(50)
  }
  const failure = readFileSync(result, 'utf8')
  if (failure !== '') throw new Error(`the ${name} has failed: ${failure}`)
}

function failureOf(work: () => void): string {
  try {
    work()
    return ''
  } catch (error) {
    return String(error)
  }
}
