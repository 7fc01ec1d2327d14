import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { AsyncJob, type JobState } from 'serfx/jobs'
import type { AsyncJobOptions } from 'serfx/jobs'
import { supervisorProgram } from '../../../lib/jobs/supervisor-program'
import { until } from '../time/until'
import { endProcess, environmentOf, processStatus } from './processes'

/**
 * A folder for the jobs of one spec. It marks all their processes by an environment variable, so it can find those that
 * are left and end them.
 */
export class JobFolder {
  readonly path = mkdtempSync(join(tmpdir(), 'serfx-jobs-'))
  /** The mark, in the environment of every process of a job in this folder, supervisors included. */
  readonly environment = { SERFX_SPEC: this.path }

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

  /** The pids of all living processes with the mark. A supervisor has it among the options of its job. */
  processes(): number[] {
    const isMarked = (entry: string) => entry.startsWith('SERFX_') && entry.includes(this.path)
    return readdirSync('/proc')
      .map(Number)
      .filter((pid) => pid > 0 && pid !== process.pid && environmentOf(pid).some(isMarked))
  }

  /** Waits until so many processes run `sleep`. Whoever started them has made its process group by then. */
  async sleeping(count: number): Promise<void> {
    const isSleep = (pid: number) => processStatus(pid)?.['Name'] === 'sleep'
    await until(`${count} run sleep`, () => this.processes().filter(isSleep).length === count)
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
