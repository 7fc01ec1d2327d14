import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runInNewContext } from 'node:vm'
import { lastValueFrom } from 'rxjs'
import type { AsyncJob } from 'serfx/jobs'
import { fromPage } from '../support/hosts/manual'
import { ended, JobFolder, runs, startAndWait } from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { isAlive, stopProcess } from '../support/run/processes'
import { turn } from '../support/time/turn'
import { until } from '../support/time/until'

const { it } = needs('unix')

function runLineOfManual(job: AsyncJob): Promise<void> {
  const line = fromPage('jobs.md', /Before you remove its folder, write `([^`]+)`/)
  return runInNewContext(`(async () => { ${line} })()`, { job, lastValueFrom }) as Promise<void>
}

const situations: [string, string, (job: AsyncJob) => unknown][] = [
  ['is running', 'finished', (job) => (startAndWait(job), runs(job))],
  ['is being started', 'finished', (job) => startAndWait(job)],
  ['has ended', 'finished', (job) => (startAndWait(job), job.stop(), ended(job))],
  ['was never started', 'absent', () => undefined],
]

it.each(situations)(
  "after the manual's line, the folder of a job that %s stays removed",
  async (_, status, prepare) => {
    await using folder = new JobFolder()
    const own = folder.at('job')
    mkdirSync(own)
    // These files slow the removal down, which gives a supervisor time to write.
    for (let file = 0; file < 60; file++) writeFileSync(join(own, String(file)), '')
    const job = folder.job({
      command: ['sleep', '300'],
      state: join(own, 'state.json'),
      stdout: join(own, 'log'),
    })
    await prepare(job)

    await runLineOfManual(job)
    expect(job.state().status).toBe(status)
    rmSync(own, { recursive: true })
    await folder.noProcessLeft()
    expect(existsSync(own)).toBe(false)
  },
)

// A supervisor is usually so quick that the specs above also pass with a line that does not wait.
it("the manual's line waits until a slow supervisor has recorded the end of the job", async () => {
  await using folder = new JobFolder()
  const job = folder.job({ command: ['sleep', '300'] })
  startAndWait(job)
  const { pid, ppid: supervisor } = await runs(job)
  await stopProcess(supervisor)

  const statusAfterLine = runLineOfManual(job).then(() => job.state().status)
  await until('the command has ended', () => !isAlive(pid))
  await turn() // A line that does not wait has returned by now.
  process.kill(supervisor, 'SIGCONT')
  expect(await statusAfterLine).toBe('finished')
})
