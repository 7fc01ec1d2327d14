import { join } from 'node:path'
import { ended, JobFolder, runs } from '../support/run/job-folder'
import { FIXTURES } from '../support/run/jobs-entry'
import { needs } from '../support/run/needs'
import { endProcess } from '../support/run/processes'
import { until } from '../support/time/until'

const { it } = needs('unix')

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

/** Starts a command that exits with 0 at SIGTERM. */
async function politeJob() {
  const command = 'trap "exit 0" TERM; sleep 300 & echo up; wait'
  const job = folder.job({ command, stdout: folder.at('out') })
  job.start()
  const { pid, ppid } = await runs(job)
  await until('its trap is set', () => folder.read('out') === 'up\n')
  return { job, pid, ppid }
}

it('status 0 is no success if the supervisor has got SIGTERM too, as from systemd', async () => {
  const { job, pid, ppid } = await politeJob()
  for (const process of [ppid, pid]) endProcess(process, 'SIGTERM')
  expect(await ended(job)).toMatchObject({ status: 'finished', signal: 'SIGTERM' })
  expect(job.state()).not.toHaveProperty('exitstatus')
})

it("status 0 is no success if Node reports that SIGTERM only after the command's end", async () => {
  const job = folder.job({ command: 'true' })
  folder.withPreload(join(FIXTURES, 'sigterm-after-exit.cjs'), () => job.start())
  expect(await ended(job)).toMatchObject({ status: 'finished', signal: 'SIGTERM' })
})

it("kill('SIGTERM') spares the supervisor, because that of an older job may not survive it", async () => {
  const { job } = await politeJob()
  expect(job.kill('SIGTERM')).toBe('success')
  expect(await ended(job)).toMatchObject({ status: 'finished', exitstatus: 0 })
})
