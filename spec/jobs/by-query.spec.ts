import { execFileSync } from 'node:child_process'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { jobControl, type AsyncJobOptions, type JobState } from 'serfx/jobs'
import { askOnce } from '../support/agents/ask'
import { SerfAgent } from '../support/agents/serf-agent'
import { buildEntry, FIXTURES } from '../support/run/jobs-entry'
import {
  AN_HOUR,
  ended,
  failingProgram,
  JobFolder,
  runs,
  withRuntime,
  withSlowClock,
} from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { quote } from '../support/run/quote'
import { until } from '../support/time/until'

const { it, describe } = needs('unix')

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

/** Makes a job, and a function that gives its answer to a word. */
function control(options: Partial<AsyncJobOptions> = {}) {
  const job = folder.job({ command: ['sleep', '300'], stdout: folder.at('out'), ...options })
  return { job, ask: (text: string) => withSlowClock(() => jobControl(job)({ text })) }
}

it('jobs are started, checked and killed by queries, and run on when their agent is killed', async () => {
  execFileSync('mkfifo', [folder.at('gate')])
  const options = folder.options({ command: `cat ${folder.at('gate')}; exit 3` })
  const entry = buildEntry(folder.path).file
  const handlers = {
    backup: [join(FIXTURES, 'handler.cjs'), entry, JSON.stringify(options)],
    bash_test: [resolve('examples/job-handler.mjs')],
  }
  const event_handlers = Object.entries(handlers).map(
    ([name, words]) => `query:${name}=${[process.execPath, ...words].map(quote).join(' ')}`,
  )
  const env = { ...folder.environment, JOB_FOLDER: folder.path }
  const start = () => SerfAgent.start({ config: { event_handlers }, env })
  const becomes = (agent: SerfAgent, name: string, status: string) =>
    until(`${name} is ${status}`, async () => {
      // Nothing but the state may be in the answer: an agent appends what a handler writes to stderr.
      const state = JSON.parse(await askOnce(agent, name, 'check')) as JobState
      return state.status === status ? state : undefined
    })

  const first = await start()
  try {
    for (const name of ['backup', 'bash_test']) {
      expect(await askOnce(first, name, 'start')).toBe('success')
      await becomes(first, name, 'running')
    }
  } finally {
    await first.stop() // By SIGKILL.
  }
  const backup = folder.job(options)
  expect(backup.state().status).toBe('running')
  closeSync(openSync(folder.at('gate'), 'w'))
  await ended(backup)

  await using second = await start()
  expect(await becomes(second, 'backup', 'finished')).toMatchObject({ exitstatus: 3 })
  expect(await askOnce(second, 'bash_test', 'kill')).toBe('success')
  expect(await becomes(second, 'bash_test', 'finished')).toMatchObject({ signal: 'SIGKILL' })
  expect(await askOnce(second, 'backup', 'reap')).toBe('success')
  expect(await askOnce(second, 'backup', 'check')).toBe('{"status":"absent"}')
})

it('restart starts a job that has ended, and says so if the job is still being stopped: wait, or kill it', async () => {
  const command = 'trap "" TERM; echo up; while :; do sleep 0.05; done'
  const { job, ask } = control({ command, forceKillAfterDelay: AN_HOUR })
  expect(ask(' start\n')).toBe('success')
  await runs(job)
  await until('its trap is set', () => folder.read('out') === 'up\n')
  expect(ask('restart')).toBe('failed')
  expect(ask('stop')).toBe('success')
  await until(
    'it is noted',
    () => ask('restart') === 'failed: the job is still being stopped: wait, or kill it',
  )
  expect(JSON.parse(ask('check'))).toEqual({
    ...job.state(),
    reason: 'the job is still being stopped: wait, or kill it',
  })
  expect(ask('kill')).toBe('success')
  await ended(job)
  expect(JSON.parse(ask('check'))).toEqual({
    ...job.state(),
    reason: 'reap the job before you start it again',
  })
  expect(ask('restart')).toBe('success')
})

describe.each(['start', 'restart'])('%s', (word) => {
  it('answers success when the command runs', () => {
    const { job, ask } = control()
    expect([ask(word), job.state().status]).toEqual(['success', 'running'])
  })

  it('answers success for a command that has started, even if it fails at once', () => {
    expect(control({ command: 'exit 1', timeout: 1 }).ask(word)).toBe('success')
  })

  it.each<[string, () => Partial<AsyncJobOptions>, RegExp]>([
    ['the program is missing', () => ({ command: ['nowhere'] }), /^failed: spawn nowhere ENOENT/],
    ['the log folder is missing', () => ({ stdout: folder.at('logs/out') }), /^failed: ENOENT.*logs\/out'$/],
    ['cwd is missing', () => ({ cwd: folder.at('app') }), /^failed: ENOENT.*chdir.*app'$/],
    [
      'the system refuses the supervisor',
      () => ({ command: 'x'.repeat(7_000_000) }),
      /^failed: spawn E2BIG$/,
    ],
  ])('answers with the reason if %s', (_when, options, answer) => {
    expect(control(options()).ask(word)).toMatch(answer)
  })

  it('answers with the reason if the supervisor ends at once', () => {
    expect(withRuntime(failingProgram(), () => control().ask(word))).toMatch(
      /^failed: the command was not started/,
    )
  })
})

it('start does not answer with the error of the last run', () => {
  control({ command: ['nowhere'] }).ask('start')
  expect([control().ask('start'), control().ask('restart')]).toEqual(['failed', 'success'])
})

it('restart never deletes a file that is not the state of a job', () => {
  writeFileSync(folder.at('state.json'), 'a dump\n')
  const { ask } = control()
  expect([ask('restart'), ask('reap'), folder.read('state.json')]).toEqual(['failed', 'failed', 'a dump\n'])
  expect(JSON.parse(ask('check'))).toEqual({ status: 'lost', error: expect.any(String) })
})

it('help and an empty payload are answered with the words, and an unknown word with failed', () => {
  const { job, ask } = control()
  for (const text of ['', ' \n', 'help', '\ufeffHelp\r\n']) expect(ask(text)).toMatch(/start, stop, .*check/)
  for (const text of ['dance', 'start now', 'toString']) expect(ask(text)).toBe('failed')
  expect([ask('status'), job.state()]).toEqual(['{"status":"absent"}', { status: 'absent' }])
})

it('an answer fits into 840 bytes, whatever the reason is', () => {
  const { ask } = control({ state: folder.at('é'.repeat(900)) })
  for (const word of ['start', 'check']) {
    expect(ask(word)).toMatch(/^(failed: |\{"status":"lost","error":").*ENAMETOOLONG/)
    expect(Buffer.byteLength(ask(word))).toBeLessThan(400)
  }
})

describe('tail', () => {
  const tail = (printed: string | Buffer) => {
    writeFileSync(folder.at('out'), printed)
    return control().ask('tail')
  }

  it.each([
    ['all of a short file', 'one\ntwo\n', 'one\ntwo'],
    ['something for an empty file', '', '(no output)'],
    ['colours without their codes', '\x1b[31mred\x1b[0m\t1\n', 'red\t1'],
    ['nothing that a terminal would carry out', 'a\x1b[\x1b[31m2Jb\b\n', 'a[2Jb'],
    ['each step of a progress bar', '10 %\r20 %\r\ndone\r\n', '10 %\n20 %\ndone'],
  ])('gives %s', (_what, printed, answer) => {
    expect(tail(printed)).toBe(answer)
  })

  it('gives the last whole lines, as many as fit', () => {
    const lines = Array.from({ length: 5000 }, (_, index) => `line ${index} é`)
    const answer = tail(`${lines.join('\n')}\n`)
    const count = answer.split('\n').length
    expect(answer).toBe(lines.slice(-count).join('\n'))
    expect(Buffer.byteLength(answer)).toBeLessThanOrEqual(840)
    expect(Buffer.byteLength(lines.slice(-count - 1).join('\n'))).toBeGreaterThan(840)
  })

  it.each([
    ['UTF-8', Buffer.from(`first\n${'é🦀'.repeat(5000)}x\n\n`), /^é?(🦀é)*🦀x$/u],
    ['Latin-1', Buffer.from(`first\n${'é'.repeat(5000)}\n`, 'latin1'), /^\ufffd+$/],
  ])('gives the end of a line that is too long, in %s', (_encoding, printed, expected) => {
    const answer = tail(printed)
    expect(answer).toMatch(expected)
    expect(Math.abs(Buffer.byteLength(answer) - 838)).toBeLessThanOrEqual(2)
  })

  it('gives what this job has printed, also when logrotate has emptied the file', () => {
    writeFileSync(folder.at('out'), 'of yesterday\n')
    const { ask } = control()
    const print = (text: string) => writeFileSync(folder.at('out'), text, { flag: 'a' })
    expect([ask('start'), ask('tail')]).toEqual(['success', '(no output)'])
    print('of today\n')
    expect(ask('tail')).toBe('of today')
    writeFileSync(folder.at('out'), '')
    print('new\n')
    expect(ask('tail')).toBe('new')
  })

  it('gives the stderr of a running job while its stdout is empty', async () => {
    writeFileSync(folder.at('err'), 'of yesterday\n')
    const { ask } = control({ command: 'echo copying >&2; sleep 300', stderr: folder.at('err') })
    ask('start')
    await until('it has logged', () => folder.read('err').endsWith('copying\n'))
    expect(ask('tail')).toBe('(stderr)\ncopying')
    writeFileSync(folder.at('out'), 'result\n')
    expect(ask('tail')).toBe('result')
  })

  it('says why there is no output', () => {
    const answers = [undefined, '/dev/null'].map((stdout) => control({ stdout }).ask('tail'))
    const unset = 'failed: no output is kept: set the option `stdout` to a file'
    expect(answers).toEqual([unset, unset])
  })

  it('gives no output before the first run', () => {
    expect(control({ stderr: folder.at('err') }).ask('tail')).toBe('(no output)')
  })

  it('says why the command could not be started', () => {
    const { ask } = control({ stdout: folder.at('logs/out') })
    ask('start')
    expect(ask('tail')).toMatch(/^\(the command could not be started: ENOENT.*logs\/out'\)$/)
  })
})

describe('tail of a job that has ended', () => {
  async function tailAfter(command: string, options: Partial<AsyncJobOptions> = {}): Promise<string> {
    const { job, ask } = control({ command, stderr: folder.at('err'), ...options })
    ask('restart')
    await ended(job)
    return ask('tail')
  }
  const PRINT = 'echo result; echo problem >&2'

  it.each([
    ['exit 2', 'result\n(stderr)\nproblem'],
    ['kill -KILL $$', 'result\n(stderr)\nproblem'],
    ['exit 0', 'result'],
  ])('adds the errors to the output only if it went wrong: %s', async (end, answer) => {
    expect(await tailAfter(`${PRINT}; ${end}`)).toBe(answer)
  })

  it.each([
    ['is empty', 'echo done >&2', {}],
    ['has only empty lines', 'echo; echo done >&2', {}],
    ['is not kept', 'echo result; echo done >&2', { stdout: undefined }],
  ])('gives the stderr of a job that has succeeded if its stdout %s', async (_when, command, options) => {
    expect(await tailAfter(command, options)).toBe('(stderr)\ndone')
  })

  it('says that errors are not kept without the option stderr, and keeps them out of stdout', async () => {
    const answer = await tailAfter(`${PRINT}; exit 2`, { stderr: undefined })
    expect(answer).toBe('result\n(errors are not kept: set the option `stderr` to a file)')
    expect(folder.read('out')).toBe('result\n')
  })

  it('gives the errors without the option stdout, and names both options if neither is set', async () => {
    expect(await tailAfter(`${PRINT}; exit 2`, { stdout: undefined })).toBe('(stderr)\nproblem')
    expect(await tailAfter('exit 2', { stdout: undefined, stderr: undefined })).toBe(
      'failed: no output is kept: set the options `stdout` and `stderr` to files',
    )
  })

  it('gives the errors once if both options name the same file', async () => {
    expect(await tailAfter(`${PRINT}; exit 2`, { stderr: folder.at('out') })).toBe('result\nproblem')
  })

  it('leaves out the errors of earlier runs', async () => {
    await tailAfter(`${PRINT}; exit 2`)
    expect(await tailAfter('echo again; exit 2')).toBe('again')
    expect(control().job.state()).not.toHaveProperty('stderrOffset')
  })

  it.each([
    ['both are long', 'seq 1000; seq 2000 >&2', /\n1000\n\(stderr\)\n[\d\n]{400,420}\n2000$/],
    ['the output is long', 'seq 1000; echo problem >&2', /\n1000\n\(stderr\)\nproblem$/],
    ['the errors are long', 'echo result; seq 2000 >&2', /^result\n\(stderr\)\n[\d\n]+\n2000$/],
  ])('fills the answer if %s', async (_when, command, expected) => {
    const answer = await tailAfter(`${command}; exit 1`)
    expect(answer).toMatch(expected)
    expect(answer.length).toBeGreaterThan(830)
    expect(answer.length).toBeLessThanOrEqual(840)
  })
})
