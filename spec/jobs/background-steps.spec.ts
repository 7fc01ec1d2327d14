import { existsSync, writeFileSync } from 'node:fs'
import { jobControl } from 'serfx/jobs'
import { fromManual } from '../support/hosts/manual'
import { ended, JobFolder, runs, startAndWait } from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { until } from '../support/time/until'

const { it, describe } = needs('unix')

/** A step that runs until the spec gives it an exit status. */
const COPY = `#!/bin/sh
echo $$ >"$1.pid"
until [ -s "$1.status" ]; do sleep 0.05; done
exit "$(cat "$1.status")"
`

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

const isRunning = (step: string) =>
  existsSync(folder.at(`${step}.pid`)) && folder.processes().includes(Number(folder.read(`${step}.pid`)))

async function startSteps(command: string) {
  writeFileSync(folder.at('copy'), COPY, { mode: 0o755 })
  const job = folder.job({ command, cwd: folder.path })
  startAndWait(job)
  await runs(job)
  await until('both steps run', () => isRunning('one') && isRunning('two'))
  return job
}

async function endStep(step: string, status: number) {
  writeFileSync(folder.at(`${step}.status`), String(status))
  await until(`step ${step} has ended`, () => !isRunning(step))
}

describe.each(['set -e', 'set +e'])('the background steps of the manual, under %s', (setting) => {
  const start = () => startSteps(`${setting}\n${fromManual('background-steps.sh')}`)

  it.each([
    { one: 0, two: 0, exitstatus: 0 },
    { one: 3, two: 0, exitstatus: 1 },
    { one: 0, two: 3, exitstatus: 1 },
  ])('end with $exitstatus once they have ended with $one and $two', async ({ one, two, exitstatus }) => {
    const job = await start()
    await endStep('one', one)
    expect(jobControl(job)({ text: 'restart' })).toBe('failed')
    await endStep('two', two)
    expect(await ended(job)).toMatchObject({ status: 'finished', exitstatus })
  })

  it('can be stopped after one has failed', async () => {
    const job = await start()
    await endStep('one', 3)
    expect(job.stop()).toBe('success')
    expect(await ended(job)).toMatchObject({ status: 'finished', signal: 'SIGTERM' })
    expect(isRunning('two')).toBe(false)
  })
})

it("kill('SIGINT') ends the shell of the background steps, but not the steps", async () => {
  const job = await startSteps(fromManual('background-steps.sh'))
  expect(job.kill('SIGINT')).toBe('success')
  expect(await ended(job)).toMatchObject({ status: 'finished', signal: 'SIGINT' })
  expect([isRunning('one'), isRunning('two')]).toEqual([true, true])
})

it('a job ends when its command does, even if a step runs on', async () => {
  const job = await startSteps('set -e; ./copy two & ./copy one; wait')
  await endStep('one', 3)
  expect(await ended(job)).toMatchObject({ status: 'finished', exitstatus: 3 })
  expect([job.stop(), job.kill()]).toEqual(['failed', 'failed'])
  expect(isRunning('two')).toBe(true)
})
