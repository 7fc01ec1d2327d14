import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { AsyncJob, type JobResult, type JobState } from 'serfx/jobs'
import type { AsyncJobOptions } from 'serfx/jobs'
import which from 'which'
import { supervisorProgram } from '../../../lib/jobs/supervisor-program'
import { until } from '../time/until'
import { processFinder } from './job-processes'
import { endProcess } from './processes'
import { quote } from './quote'
import { temporaryFolder } from './run-folder'

/** A `forceKillAfterDelay` that no spec reaches. A busy machine can need more than the default of 5 s. */
export const AN_HOUR = 3_600_000

/** A folder for the jobs of one spec. It finds their processes that are left, and ends them. */
export class JobFolder {
  readonly path = temporaryFolder('serfx-jobs-')
  /** The mark, in the environment of every process of a job in this folder, supervisors included. */
  readonly environment = { SERFX_SPEC: this.path }
  readonly #find = processFinder(this.path)

  at(file: string): string {
    return join(this.path, file)
  }

  options(options: Partial<AsyncJobOptions> & Pick<AsyncJobOptions, 'command'>): AsyncJobOptions {
    return {
      state: this.at('state.json'),
      ...options,
      environment: { ...options.environment, ...this.environment },
    }
  }

  job(options: Partial<AsyncJobOptions> & Pick<AsyncJobOptions, 'command'>): AsyncJob {
    return new AsyncJob(this.options(options))
  }

  read(file: string): string {
    return readFileSync(this.at(file), 'utf8')
  }

  /** The pids of the jobs' living processes. On Linux, also those of any other process with the mark. */
  processes(): number[] {
    return this.#find().map(({ pid }) => pid)
  }

  /** Waits until so many processes run `sleep`. Whoever started them has made its process group by then. */
  async sleeping(count: number): Promise<void> {
    await until(
      `${count} run sleep`,
      () => this.#find().filter(({ name }) => name === 'sleep').length === count,
    )
  }

  /** Every Node that `call` starts, such as a supervisor, first loads this file. `STEP_FOLDER` names this folder. */
  withPreload<T>(file: string, call: () => T): T {
    const node = [process.execPath, '--require', file].map(quote).join(' ')
    const script = `#!/bin/sh\nSTEP_FOLDER=${quote(this.path)} exec ${node} "$@"\n`
    writeFileSync(this.at('node'), script, { mode: 0o755 })
    return withRuntime(this.at('node'), call)
  }

  /** Lets the timers of a supervisor fire that has loaded held-timers.cjs. */
  releaseTimers(job: AsyncJob): void {
    writeFileSync(this.at(`release-${job.state().ppid}`), '')
  }

  /** Waits until such a supervisor has set this many timers, and returns their delays. */
  timerDelays(job: AsyncJob, count: number): Promise<number[]> {
    const file = `delays-${job.state().ppid}`
    return until(`the supervisor has set ${count} timers`, () => {
      const lines = existsSync(this.at(file)) ? this.read(file).split('\n').slice(0, -1) : []
      return lines.length >= count ? lines.map(Number) : undefined
    })
  }

  async noProcessLeft(): Promise<void> {
    await until(`no process of ${this.path} is left`, () => this.processes().length === 0)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await until(`all processes of ${this.path} are ended`, () => {
      for (const pid of this.processes()) endProcess(pid)
      return this.processes().length === 0
    })
    rmSync(this.path, { recursive: true, force: true })
  }
}

export function becomes(job: AsyncJob, ...statuses: JobState['status'][]): Promise<JobState> {
  return until(`the job becomes ${statuses.join(' or ')}: ${job.stateInfo()}`, () => {
    const state = job.state()
    return statuses.includes(state.status) ? state : undefined
  }).catch((error: unknown) => {
    throw new Error(`instead it is ${job.stateInfo()}`, { cause: error })
  })
}

/** Waits until the job is running. */
export async function runs(job: AsyncJob): Promise<JobState & { pid: number; ppid: number }> {
  const state = await becomes(job, 'running')
  const { pid, ppid } = state
  if (pid === undefined || ppid === undefined) throw new Error(`no pids: ${JSON.stringify(state)}`)
  return { ...state, pid, ppid }
}

export function ended(job: AsyncJob): Promise<JobState> {
  return becomes(job, 'finished', 'failed', 'lost')
}

/** A program that ends at once. macOS has no /bin/false. */
export const failingProgram = (): string => which.sync('false')

/** `start` gives up waiting after 2.5 s, and a busy machine can need longer to start Node. This makes it 50 s. */
export function withSlowClock<T>(call: () => T): T {
  const now = jest.spyOn(performance, 'now').mockImplementation(() => (process.uptime() * 1_000) / 20)
  try {
    return call()
  } finally {
    now.mockRestore()
  }
}

/** Calls `job.start()`, and lets it wait for the supervisor on a busy machine too. */
export const startAndWait = (job: AsyncJob): JobResult => withSlowClock(() => job.start())

/** Calls `start` as if this program ran under another runtime. */
export function withRuntime<T>(path: string, start: () => T): T {
  supervisorProgram() // Its first call needs the real runtime.
  const execPath = jest.replaceProperty(process, 'execPath', path)
  try {
    return start()
  } finally {
    execPath.restore()
  }
}
