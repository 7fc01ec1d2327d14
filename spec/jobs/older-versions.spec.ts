import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { JobState } from 'serfx/jobs'
import { elsewhere, FIXTURES } from '../support/run/jobs-entry'
import { ended, JobFolder, runs } from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { valuesOf } from '../support/observe/values'
import { until } from '../support/time/until'

const { it } = needs('unix')

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

/** State files as older versions wrote them. Every later version reads them (docs/install.md). */
const STATES = join(FIXTURES, 'states')
const NOTES = ['identity', 'id', 'offset', 'stopping']

it.each(readdirSync(STATES, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.json')))(
  'the state file %s is read whole, and reaped',
  (file) => {
    const text = readFileSync(join(STATES, file), 'utf8')
    const entries = Object.entries(JSON.parse(text) as JobState).filter(([key]) => !NOTES.includes(key))
    const state = Object.fromEntries(entries)
    writeFileSync(folder.at('state.json'), text)
    const job = folder.job({ command: 'true' })
    const isOver = ['finished', 'failed'].includes(String(state['status']))
    // Nobody has recorded how the others ended.
    expect(job.state()).toEqual(isOver ? state : { ...state, status: 'lost', error: expect.any(String) })
    expect([job.start(), job.reap(), job.state()]).toEqual(['failed', 'success', { status: 'absent' }])
  },
)

// 0.2.0 was only tested on Linux. Elsewhere, it needs a `ps` in /bin or /usr/bin, which a simulated macOS lacks.
needs('linux').describe('a job that 0.2.0 has started, and that still runs after an upgrade,', () => {
  function started(command: string) {
    const options = folder.options({ command, stdout: folder.at('out') })
    expect(elsewhere(join(FIXTURES, 'serfx-0.2.0.cjs'), options, 'start')).toEqual(['success'])
    return folder.job(options)
  }

  it('is running, started by nobody else, and watched to its end', async () => {
    const job = started('while [ ! -e "$SERFX_SPEC/go" ]; do sleep 0.05; done; exit 3')
    await runs(job)
    expect([job.start(), job.reap()]).toEqual(['failed', 'failed'])
    const states = valuesOf(job.watch())
    writeFileSync(folder.at('go'), '')
    expect((await states).map(({ status }) => status)).toEqual(['running', 'finished'])
    expect(job.state()).toMatchObject({ exitstatus: 3 })
    expect(job.reap()).toBe('success')
  })

  it('can be killed, with what has made a process group of its own', async () => {
    const job = started('timeout 1h sleep 300; sleep 300')
    await runs(job)
    await folder.sleeping(1)
    expect(job.kill()).toBe('success')
    expect(await ended(job)).toMatchObject({ status: 'finished', signal: 'SIGKILL' })
    await folder.noProcessLeft()
  })

  it('can be stopped', async () => {
    const job = started('trap "exit 5" TERM; echo up; while :; do sleep 0.05; done')
    await runs(job)
    await until('its trap is set', () => folder.read('out') === 'up\n')
    expect(job.stop()).toBe('success')
    expect(await ended(job)).toMatchObject({ status: 'finished', exitstatus: 5 })
  })
})
