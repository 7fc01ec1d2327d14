import { constants } from 'node:os'
import type * as rxjs from 'rxjs'
import type { Observable } from 'rxjs'
import { shown } from '../support/arguments'
import { SerfError } from '../errors'
import { codeOf, messageOf } from '../support/system-error'
import { resolveJob, type AsyncJobOptions, type Job } from './job-options'
import { hasEnded, type JobState } from './job-state'
import { canBeReaped, isSupervised, readJob } from './read-job'
import { processesOf, sendSignal, signalGroups } from './processes'
import { startJob } from './start-job'
import { deleteStateFile, type JobRecord } from './state-file'
import { tail } from './tail'

/** Whether a call succeeded. {@link AsyncJob.state} has the details. */
export type JobResult = 'success' | 'failed'

/**
 * How many ms `kill` and `stop` wait for a job that is being started. They must return before `serf query` gives up:
 * after 3.2 s, with the profile `lan` and up to 9 nodes. Source: serf/query.go, `DefaultQueryTimeout`.
 */
const START_TIMEOUT = 2500

/** How often `watch` reads the state, in ms. */
const WATCH_INTERVAL = 200

/**
 * A command that outlives the process that starts it. An agent is blocked while a handler runs, so a handler should
 * start long work as a job. Later queries can then check on the job. Everything known about a job is in its state file:
 * any process that makes an `AsyncJob` with the same `state` sees and controls the same job.
 *
 * Works on Linux and macOS. Every method but {@link AsyncJob.watch} is synchronous, so that a handler can answer with
 * the result.
 * @throws TypeError for an option that does not exist or has the wrong type; RangeError for a name that is too long.
 * @example
 * const job = new AsyncJob({
 *   command: ['pg_dump', '-f', '/backup/db.sql'],
 *   state: '/var/lib/backup/state.json',
 * })
 * if (job.start() === 'success') console.log(job.state().status)
 */
export class AsyncJob {
  readonly #job: Job

  constructor(options: AsyncJobOptions) {
    this.#job = resolveJob(options)
  }

  /**
   * Starts the command in the background. Returns `success` if this call started the job. About 0.1 s later, the state
   * says whether the command runs, or why it could not be started. Returns `failed` if there is a state file already:
   * reap the last job first. If the system cannot start another process, the result is `failed` too, and the state has
   * the `error`.
   * @throws SerfError `UNSUPPORTED_PLATFORM` on Windows; with the system's code (`ENOENT`, `ENOTDIR`, `EACCES`,
   *   `ENOSPC`, ...) when the state file cannot be created, most often because its folder does not exist.
   */
  start(): JobResult {
    if (process.platform === 'win32')
      throw new SerfError('AsyncJob does not work on Windows', 'UNSUPPORTED_PLATFORM')
    try {
      return startJob(this.#job) ? 'success' : 'failed'
    } catch (error) {
      const advice = 'Check that its folder exists, and that this user may write there'
      const message = `the state file cannot be created: ${messageOf(error)}. ${advice}`
      throw new SerfError(message, codeOf(error) ?? 'UNKNOWN', { cause: error })
    }
  }

  /**
   * Sends a signal to all processes of the job. If the job is still being started, `kill` first waits until the command
   * runs, up to 2.5 seconds. Returns `success` if the signal was sent, and `failed` if the job does not run, or if this
   * user may not signal its processes. The state becomes `finished` when the command has ended.
   * @param signal Default: `SIGKILL`.
   * @throws TypeError for a name that is not a signal of this system.
   */
  kill(signal: NodeJS.Signals = 'SIGKILL'): JobResult {
    if (!Object.hasOwn(constants.signals, signal))
      throw new TypeError(`kill: there is no signal ${shown(signal)}`)
    return signalJob(this.#readWhenStarted(), signal) ? 'success' : 'failed'
  }

  /**
   * Ends a job gently: sends SIGTERM to all its processes, and SIGKILL to those that still run after the
   * `forceKillAfterDelay` with which the job was started. Waits for a start, and returns `success` or `failed`, as
   * {@link AsyncJob.kill} does. Then the state becomes `finished` only when no process of the job is left.
   */
  stop(): JobResult {
    const record = this.#readWhenStarted()
    return askSupervisorToStop(record) || signalJob(record, 'SIGTERM') ? 'success' : 'failed'
  }

  /**
   * Deletes the state file of a `finished`, `failed` or `lost` job, so that the job can be started again. Returns
   * `failed` if the job has another status, or if the file cannot be deleted. An invalid file is only deleted if it can
   * be a damaged state file. Never throws.
   */
  reap(): JobResult {
    const record = this.read()
    try {
      return canBeReaped(record) && deleteStateFile(this.#job.stateFile, record) ? 'success' : 'failed'
    } catch {
      return 'failed'
    }
  }

  /**
   * The state as one line of JSON, short enough for the answer to a query. Without a state file, the line is
   * `{"status":"absent"}`. Never throws.
   */
  stateInfo(): string {
    return JSON.stringify(this.state())
  }

  /**
   * The current state. If the state file cannot be read or is not valid, the job is `lost`, and `error` says why. Never
   * throws.
   * @example
   * if (job.state().status === 'finished') console.log(job.state().exitstatus)
   */
  state(): JobState {
    return this.read().state
  }

  /**
   * Reads the state every 200 ms, and emits the first state and each change. Cold: each subscription reads by itself.
   * Without a state file, it emits `absent` and waits for a job. Completes when the job is `finished`, `failed` or
   * `lost`, or when its state file is deleted. Never errors. Unsubscribing stops watching. Loads rxjs.
   * @example
   * job.watch().subscribe(({ status }) => console.log(status))
   */
  watch(): Observable<JobState> {
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- only watch() needs rxjs
    const { distinctUntilChanged, interval, map, startWith, takeWhile } = require('rxjs') as typeof rxjs
    return interval(WATCH_INTERVAL).pipe(
      startWith(0),
      map(() => this.state()),
      distinctUntilChanged((last, next) => JSON.stringify(last) === JSON.stringify(next)),
      takeWhile(({ status }, index) => !hasEnded(status) && (status !== 'absent' || index === 0), true),
    )
  }

  /** @internal Reads the whole state file, with the fields that only serfx needs. */
  read(): JobRecord {
    return readJob(this.#job.stateFile)
  }

  /** @internal The last lines that the job has printed. */
  tail(): string {
    return tail(this.#job.stdout, this.read().offset)
  }

  /** Waits while the job is being started, up to `START_TIMEOUT`. */
  #readWhenStarted(): JobRecord {
    const deadline = performance.now() + START_TIMEOUT
    for (;;) {
      const record = this.read()
      if (record.state.status !== 'invoking' || performance.now() > deadline) return record
      sleepSync(10)
    }
  }
}

function sleepSync(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
}

function signalJob({ state: { status, pid = 0 } }: JobRecord, signal: NodeJS.Signals): boolean {
  return status === 'running' && signalGroups(processesOf(pid), signal)
}

/**
 * Sends SIGURG, which makes the supervisor stop its job. Returns `false` if the supervisor is dead, or if serfx 0.2.0
 * has started the job: its supervisor cannot stop a job, and its state file has no `id`.
 */
function askSupervisorToStop(record: JobRecord): boolean {
  const { status, ppid = 0 } = record.state
  const canStop = status === 'running' && record.id !== undefined && isSupervised(record)
  return canStop && sendSignal(ppid, 'SIGURG')
}
