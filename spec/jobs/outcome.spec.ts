import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { bootId, processesOf } from '../../lib/jobs/processes'
import { buildEntry, FIXTURES } from '../support/run/jobs-entry'
import {
  becomes,
  ended,
  failingProgram,
  JobFolder,
  runs,
  startAndWait,
  withRuntime,
} from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { endProcess, isAlive } from '../support/run/processes'
import { until } from '../support/time/until'

const { it, describe } = needs('unix')

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

/** A command that runs until `open` is called, and then exits with 3. */
function gatedCommand() {
  const gate = folder.at('gate')
  execFileSync('mkfifo', [gate])
  return { command: `read line < ${gate}; exit 3`, open: () => writeFileSync(gate, '\n') }
}

function gatedJob() {
  const { command, open } = gatedCommand()
  const job = folder.job({ command })
  startAndWait(job)
  return { job, open }
}

describe('the end of the command is recorded', () => {
  it('when the handler has ended, whose pipes the job does not keep open', async () => {
    const { file } = buildEntry(folder.path)
    const { command, open } = gatedCommand()
    const options = folder.options({ command })
    const args = [join(FIXTURES, 'steps.cjs'), file, JSON.stringify(options), 'start']
    const handler = spawn(process.execPath, args)
    let answer = ''
    handler.stdout.on('data', (text) => (answer += String(text)))
    await new Promise((resolve) => handler.once('close', resolve)) // An agent waits for this, too.
    expect(answer).toBe('["success"]')
    const job = folder.job(options)
    await runs(job)
    open()
    expect(await ended(job)).toMatchObject({ status: 'finished', exitstatus: 3 })
  })

  it('when systemd signals all processes of the service', async () => {
    const command = 'trap "sleep 0.3; exit 4" TERM; echo up; while :; do sleep 0.05; done'
    const job = folder.job({ command, stdout: folder.at('out') })
    startAndWait(job)
    const { pid, ppid } = await runs(job)
    await until('its trap is set', () => folder.read('out') === 'up\n')
    for (const process of [ppid, pid]) endProcess(process, 'SIGTERM')
    expect(await ended(job)).toMatchObject({ status: 'finished', exitstatus: 4 })
  })

  it.each(['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGABRT', 'SIGUSR2'] as const)(
    'when a tool such as nodemon sends %s to the supervisor too',
    async (signal) => {
      const { job, open } = gatedJob()
      endProcess((await runs(job)).ppid, signal)
      open()
      expect(await ended(job)).toMatchObject({ status: 'finished', exitstatus: 3 })
    },
  )

  it('when somebody has formatted the state file anew', async () => {
    const { job, open } = gatedJob()
    const state = await becomes(job, 'running')
    const pretty = JSON.stringify(JSON.parse(folder.read('state.json')), null, 2)
    writeFileSync(folder.at('state.json'), `\ufeff${pretty}`)
    expect(job.state()).toEqual(state)
    open()
    expect(await ended(job)).toMatchObject({ status: 'finished', exitstatus: 3 })
  })

  needs('linux').it('when the disk is full', async () => {
    const { job, open } = gatedJob()
    const { ppid } = await runs(job)
    symlinkSync('/dev/full', folder.at(`state.json.${ppid}.tmp`)) // Says what a full disk says.
    open()
    expect(await ended(job)).toMatchObject({ status: 'finished', exitstatus: 3 })
    expect(readdirSync(folder.path)).toEqual(['gate', 'state.json'])
  })

  it('but not in the state file of the next job', async () => {
    const job = folder.job({ command: ['sleep', '300'] })
    startAndWait(job)
    const { pid, ppid } = await runs(job)
    rmSync(folder.at('state.json'))
    expect(startAndWait(job)).toBe('success')
    const next = await runs(job)
    endProcess(pid)
    await until('its supervisor is gone', () => !isAlive(ppid))
    expect(job.state()).toEqual(next)
  })

  it('under the permission model of Node, with write access to the folder of the job', () => {
    const { file } = buildEntry(folder.path)
    const script = `
      const job = new (require(process.argv[1]).AsyncJob)({ command: ['true'], state: process.argv[2] })
      console.log(job.start())
      const timer = setInterval(() => {
        if (!/finished|failed|lost/.test(job.state().status)) return
        clearInterval(timer)
        console.log(job.state().status, job.reap())
      }, 20)`
    const rights = ['--allow-fs-read=*', `--allow-fs-write=${folder.path}/`, '--allow-child-process']
    const flags = ['--permission', '--no-warnings', ...rights]
    const args = [...flags, '-e', script, '--', file, folder.at('state.json')]
    const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 50_000 })
    expect(stdout + stderr).toBe('success\nfinished success\n')
    expect(readdirSync(folder.path)).toEqual(['jobs.cjs'])
  })
})

describe('a job is lost', () => {
  it('when its supervisor was killed, as soon as the command has ended', async () => {
    const job = folder.job({ command: ['sleep', '300'] })
    startAndWait(job)
    const { pid, ppid } = await runs(job)
    endProcess(ppid)
    await until('it is gone', () => !isAlive(ppid))
    expect(job.state()).toMatchObject({ status: 'running', pid })
    expect([job.start(), job.reap(), job.stop()]).toEqual(['failed', 'failed', 'success'])
    expect(await ended(job)).toMatchObject({ status: 'lost', error: expect.stringContaining('exit status') })
    expect(job.reap()).toBe('success')
  })

  it('at once when its supervisor cannot run', async () => {
    const job = folder.job({ command: 'true' })
    expect(withRuntime(failingProgram(), () => startAndWait(job))).toBe('failed')
    const error = expect.stringContaining('its supervisor ended at once')
    expect(await ended(job)).toMatchObject({ status: 'lost', error })
    expect([job.reap(), startAndWait(job)]).toEqual(['success', 'success'])
    expect(await ended(job)).toMatchObject({ status: 'finished' })
  })

  it('when the machine was rebooted', async () => {
    const job = folder.job({ command: ['sleep', '300'] })
    startAndWait(job)
    const { pid } = await runs(job)
    writeFileSync(folder.at('state.json'), folder.read('state.json').replace(/"boot":"./, '"boot":"x'))
    expect([job.state().status, job.kill(), job.stop()]).toEqual(['lost', 'failed', 'failed'])
    expect(isAlive(pid)).toBe(true)
  })

  it('when its pids belong to other processes', () => {
    const stranger = spawn('sleep', ['300'], { detached: true, env: folder.environment })
    const boot = bootId()
    const [pid, ppid] = [stranger.pid, process.pid]
    const record = { status: 'running', pid, ppid, started: 1, time: 1, boot, identity: '1/1/1' }
    writeFileSync(folder.at('state.json'), JSON.stringify(record))
    const job = folder.job({ command: 'true' })
    expect([job.state().status, job.kill(), job.reap()]).toEqual(['lost', 'failed', 'success'])
    expect(isAlive(pid ?? 0)).toBe(true)
    stranger.kill()
  })

  // Nothing may be signalled here: to `kill`, these numbers mean many processes.
  it.each([1, 0, -1])('when its state file has the pid %i, and no process counts as its own', (pid) => {
    const time = Math.floor(Date.now() / 1000)
    const record = { status: 'running', pid, ppid: pid, started: time, time }
    writeFileSync(folder.at('state.json'), JSON.stringify(record))
    expect(folder.job({ command: 'true' }).state().status).toBe('lost')
    expect(processesOf(pid)).toEqual([])
  })
})
