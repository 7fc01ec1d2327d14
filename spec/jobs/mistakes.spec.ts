import { mkdtempSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { jobControl, type AsyncJob } from 'serfx/jobs'
import { ended, JobFolder, withSlowClock } from '../support/run/job-folder'
import { buildEntry } from '../support/run/jobs-entry'
import { needs } from '../support/run/needs'
import { packedFolder } from '../support/run/packed'

let folder: JobFolder
let job: AsyncJob
let warnings: string[]
beforeEach(() => {
  folder = new JobFolder()
  job = folder.job({ command: ['sleep', '300'] })
  warnings = []
  jest.spyOn(process, 'emitWarning').mockImplementation((warning) => void warnings.push(String(warning)))
})
afterEach(async () => {
  jest.restoreAllMocks()
  await folder[Symbol.asyncDispose]()
})

/** Calls a method as plain JavaScript can. */
const call = (method: 'start' | 'stop' | 'kill' | 'watch', ...args: unknown[]): unknown =>
  Reflect.apply(job[method].bind(job), undefined, args)

needs('unix').it.each([
  ['an event of respond', [{ type: 'query', name: 'backup' }]],
  ['the arguments of a signal listener', ['SIGINT', 2]],
  ['a number from interval', [1]],
  ['the value of a promise', ['done']],
  ['the callback of a test hook', [() => undefined]],
])('start and stop ignore %s without a warning', (_what, args) => {
  expect([withSlowClock(() => call('start', ...args)), call('stop', ...args)]).toEqual(['success', 'success'])
  expect(warnings).toEqual([])
})

it.each([
  ['stdout', 'inherit'],
  ['stdout', 'ignore'],
  ['stderr', 'inherit'],
  ['stderr', 'ignore'],
])("%s refuses child_process's word %s", (option, word) => {
  const create = () => folder.job({ command: 'true', [option]: word })
  expect(create).toThrow(TypeError)
  expect(create).toThrow(`${option} is a path, not '${word}'`)
})

it.each(['pipe', './ignore', 'inherit.log'])('stdout takes the path %s', (stdout) => {
  expect(() => folder.job({ command: 'true', stdout })).not.toThrow()
  expect(warnings).toEqual([])
})

it('watch refuses a callback, which it would never call', () => {
  expect(() => call('watch', () => undefined)).toThrow(
    new TypeError('watch takes no callback: write job.watch().subscribe(callback)'),
  )
})

it.each([9, 'TERM'])('kill shows how to write the signal %p', (signal) => {
  expect(() => call('kill', signal)).toThrow('write a name such as "SIGTERM"')
})

it.each([undefined, { command: 'true', state: 'state' }])(
  'jobControl refuses %p in place of a job',
  (wrong) => {
    expect(() => jobControl(wrong as never)).toThrow('write respond(jobControl(new AsyncJob(options)))')
  },
)

it('jobControl refuses a double, which has only some methods of a job', () => {
  expect(() => jobControl({ start: () => 'success' } as never)).toThrow('jobControl takes a job')
})

needs('unix').it('jobControl controls a job from another copy of serfx', async () => {
  const other = createRequire(__filename)(buildEntry(mkdtempSync(join(packedFolder(), 'copy-'))).file) as {
    AsyncJob: typeof AsyncJob
  }
  const foreign = new other.AsyncJob(folder.options({ command: ['sleep', '300'] }))
  const say = (text: string) => withSlowClock(() => jobControl(foreign)({ text }))
  expect(foreign).not.toBeInstanceOf(job.constructor)
  expect([say('start'), say('check'), say('stop')]).toEqual([
    'success',
    expect.stringContaining('"running"'),
    'success',
  ])
  await ended(foreign)
  expect([say('tail'), say('reap')]).toEqual([expect.stringContaining('no output is kept'), 'success'])
})

it('the function of jobControl says that it needs a query, not a word', () => {
  expect(jobControl(job)('start' as never)).toBe(
    'failed: jobControl: the `text` of the query must be a string',
  )
})
