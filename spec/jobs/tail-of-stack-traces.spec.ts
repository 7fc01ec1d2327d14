import { mkdirSync, writeFileSync } from 'node:fs'
import { jobControl, type AsyncJobOptions } from 'serfx/jobs'
import { ended, JobFolder, startAndWait } from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { quote } from '../support/run/quote'
import { until } from '../support/time/until'

const { it, describe } = needs('unix')

let folder: JobFolder
beforeEach(() => (folder = new JobFolder()))
afterEach(() => folder[Symbol.asyncDispose]())

/** Starts a job with two logs, unless the options say otherwise. */
function start(options: Partial<AsyncJobOptions> & Pick<AsyncJobOptions, 'command'>) {
  const job = folder.job({ stdout: folder.at('out'), stderr: folder.at('err'), cwd: folder.path, ...options })
  startAndWait(job)
  return { job, tail: () => jobControl(job)({ text: 'tail' }) }
}

async function tailAfter(options: Parameters<typeof start>[0]): Promise<string> {
  const { job, tail } = start(options)
  await ended(job)
  return tail()
}

const framesOf = (answer: string): string[] => answer.split('\n').filter((line) => /^\s+at /.test(line))

/** Code that defines `step0` to `step30`, each of which calls the next. Node would shorten a recursion by itself. */
const stepsTo = (last: string): string =>
  Array.from({ length: 30 }, (_, step) => `const step${step} = () => step${step + 1}(); `).join('') +
  `const step30 = () => ${last}`

describe.each<[string, (command: string) => Parameters<typeof start>[0]]>([
  ['two logs', (command) => ({ command })],
  ['one log', (command) => ({ command, stderr: folder.at('out') })],
  ['only stdout and 2>&1', (command) => ({ command: `${command} 2>&1`, stderr: undefined })],
])('tail of a Node job with %s', (_logs, optionsOf) => {
  /** The program fails in its third line, below so many calls that the stack trace alone would fill an answer. */
  function tailOfProgram(failure: string): Promise<string> {
    const lines = [
      "for (let table = 1; table <= 100; table++) console.log('exported table', table)",
      stepsTo('upload()'),
      `function upload() { ${failure} }`,
      'step0()',
    ]
    writeFileSync(folder.at('export.cjs'), lines.join('\n'))
    return tailAfter(optionsOf(`${quote(process.execPath)} --stack-trace-limit=30 export.cjs`))
  }

  it.each([
    ['its own code', "throw new Error('the bucket is ' + 'full')", 'Error: the bucket is full'],
    ['Node', "require('node:fs').readFileSync('rows.json')", "no such file or directory, open 'rows.json'"],
    ['a built-in function', "JSON.parse('{')", 'SyntaxError: '],
    ['a package', "require('bucket').put()", 'Error: access denied'],
  ])('has the reason and the place of an error in %s', async (_where, failure, reason) => {
    mkdirSync(folder.at('node_modules'))
    writeFileSync(
      folder.at('node_modules/bucket.js'),
      "exports.put = () => {\nthrow Error('access ' + 'denied') }",
    )
    const answer = await tailOfProgram(failure)
    expect(answer).toContain(reason)
    expect(framesOf(answer)).toEqual([expect.stringMatching(/at upload \(.*export\.cjs:3:\d+\)$/)])
    expect(Buffer.byteLength(answer)).toBeLessThanOrEqual(840)
  })
})

it('tail has the reason that a Node job prints to stdout, beside a warning on stderr', async () => {
  const code = `console.error('a warning')
    ${stepsTo("Error('the bucket is full')")}
    console.log(step0())
    process.exitCode = 1`
  const answer = await tailAfter({ command: [process.execPath, '--stack-trace-limit=50', '--eval', code] })
  expect(answer).toMatch(/^Error: the bucket is full\n +at step30 .*\n\(stderr\)\na warning$/)
})

it('tail says that the heap of a Node job is full', async () => {
  const code = 'for (const rows = []; ; ) rows.push(new Array(1000).fill(rows.length))'
  const node = `${quote(process.execPath)} --max-old-space-size=32 --eval ${quote(code)}`
  const answer = await tailAfter({ command: `ulimit -c 0; seq 1000; exec ${node}` })
  expect(answer).toContain('out of memory')
  expect(answer).not.toMatch(/^ *\d+: 0x/m)
})

it('tail has the reason and the place in a stack trace as Java prints it', async () => {
  const reason = 'Exception in thread "main" java.lang.NumberFormatException: For input string: "n/a"'
  const place = '\tat Export.price(Export.java:9)'
  const inJava = '\tat java.base/java.lang.Integer.parseInt(Integer.java:668)'
  const callers = Array<string>(40).fill('\tat Export.walk(Export.java:5)')
  writeFileSync(folder.at('trace'), [reason, inJava, place, ...callers, ''].join('\n'))
  expect(await tailAfter({ command: 'cat trace >&2; exit 1' })).toBe(`(stderr)\n${reason}\n${place}`)
})

it.each([
  ['Log4j', '\tat com.example.Backup.step(Backup.java:10) ~[backup.jar:1.0]'],
  ['.NET', '   at Example.Backup.Step(String path) in /src/Backup.cs:line 10'],
])('tail has the reason and the place in a stack trace as %s prints it', async (_, frame) => {
  writeFileSync(folder.at('trace'), ['no such bucket', ...Array<string>(40).fill(frame), ''].join('\n'))
  expect(await tailAfter({ command: 'cat trace >&2; exit 1' })).toBe(`(stderr)\nno such bucket\n${frame}`)
})

it.each([
  [['  at 02:00:00 dump started', '  at 02:11:30 upload FAILED: disk full']],
  [['  at db-1:5432', '  at db-2:5432']],
  [['  at line 3: price is negative', '  at line 4: price is missing']],
])('tail keeps the ordinary lines %j at the end of a long failure', async (lines) => {
  writeFileSync(folder.at('log'), [...Array<string>(100).fill('copied a table'), ...lines, ''].join('\n'))
  expect((await tailAfter({ command: 'cat log >&2; exit 1' })).split('\n').slice(-2)).toEqual(lines)
})

describe('lines that look like a stack trace', () => {
  const stops = (count: number): string[] => Array.from({ length: count }, (_, stop) => `  at stop ${stop}`)
  function print(count: number): string {
    writeFileSync(folder.at('route'), ['route', ...stops(count), ''].join('\n'))
    return 'cat route'
  }
  const lastStops = stops(200).slice(-55).join('\n')

  it.each([
    ['stdout', ''],
    ['stderr', '>&2'],
  ])('stay in the %s of a job that succeeds', async (_log, redirection) => {
    expect(await tailAfter({ command: `${print(200)} ${redirection}` })).toContain(lastStops)
  })

  it.each([
    ['stdout', 'out', ''],
    ['stderr', 'err', '>&2'],
  ])('stay in the %s of a job that runs', async (_log, file, redirection) => {
    writeFileSync(folder.at(file), '')
    const { tail } = start({ command: `${print(200)} ${redirection}; sleep 300` })
    await until('it has printed them', () => folder.read(file).endsWith('stop 199\n'))
    expect(tail()).toContain(lastStops)
  })

  it('stay in the answer of a job that fails, if everything fits', async () => {
    expect(framesOf(await tailAfter({ command: `${print(20)} >&2; exit 1` }))).toEqual(stops(20))
  })
})
