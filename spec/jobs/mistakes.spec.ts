import { jobControl, type AsyncJob } from 'serfx/jobs'
import { JobFolder } from '../support/run/job-folder'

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

it('start and stop do not warn when they are used as callbacks', () => {
  expect(call('start', { type: 'query', name: 'backup' })).toBe('success')
  expect(call('stop', 'SIGINT', 2)).toBe('success')
  call('stop', 0)
  expect(warnings).toEqual([])
})

it('start and stop work, but warn once of an argument that they ignore', () => {
  expect([call('start', ['--full']), call('stop', 'SIGINT')]).toEqual(['success', 'success'])
  call('stop', 30_000)
  expect(warnings).toEqual([
    expect.stringMatching(/^AsyncJob\.start ignores its argument.*new AsyncJob/),
    expect.stringMatching(/^AsyncJob\.stop ignores its argument.*kill\(signal\).*forceKillAfterDelay/),
  ])
})

it("the options warn of child_process's words for stdio", () => {
  folder.job({ command: 'true', stdout: './pipe', stderr: 'inherit' })
  expect(warnings).toEqual([
    expect.stringContaining('stderr is a path, so the job writes to a file named "inherit"'),
  ])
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

it('the function of jobControl says that it needs a query, not a word', () => {
  expect(jobControl(job)('start' as never)).toBe(
    'failed: jobControl: the `text` of the query must be a string',
  )
})
