import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pages } from '../support/run/snippets'
import { planOf, random, withFault } from './launch'
import { PROMISES } from './promises'

const root = join(__dirname, '../..')

// This can take over a minute, and eight times as long on a busy machine.
it('the promises of the manual hold for random calls and faults', async () => {
  const { status, output } = await random(['--runs', '450', '--seed', '1'], [], 1_200_000)
  if (output.includes('has not happened again')) console.warn(output)
  expect(output).toContain('All promises hold in 450 sequences')
  expect(status).toBe(0)
}, 1_240_000)

it.concurrent.each([
  ['fails for an uncaught exception', 'throw new Error("planted")', 1, 'has failed'],
  ['fails for an unhandled rejection', 'Promise.reject("planted")', 1, 'has failed'],
  ['prints another failure', 'process.emitWarning("planted")', 0, 'has not happened again'],
])('the run %s that does not come again, with its plan', async (_, fault, status, verdict) => {
  const plan = planOf({ steps: [] })
  const atFirstStatus = `import { subscribe, unsubscribe } from 'node:diagnostics_channel'
    subscribe('serfx:connection', function once() {
      unsubscribe('serfx:connection', once)
      setImmediate(() => { ${fault} })
    })`
  const result = await random(
    ['--plan', plan],
    ['--import', `data:text/javascript,${encodeURIComponent(atFirstStatus)}`],
  )
  expect(result).toEqual({ status, output: expect.stringMatching(new RegExp(`${verdict}.*\\n.*planted`)) })
  expect(result.output).toContain(`--plan '${plan}'`)
})

describe('a command to a silent agent, whose deadline passes in a second block,', () => {
  const plan = planOf({
    options: { timeout: 300 },
    jitter: 0,
    steps: [
      { name: 'members', variant: 0, pause: 1 },
      { name: 'silenceAll', variant: 0 },
      { name: 'block', variant: 33, pause: 1 }, // 400 ms twice, with 50 ms in between
      { name: 'members', variant: 0, pause: 65_000 },
    ],
  })

  it('ends in time', async () => {
    expect(await random(['--plan', plan])).toEqual({
      status: 0,
      output: expect.stringContaining('All promises hold'),
    })
  })

  it('fails the run if its extension never ends', async () => {
    expect(await random(['--plan', plan], withFault('endless-extension'))).toEqual({
      status: 1,
      output: expect.stringContaining('it has taken more than 1102 ms outside of blocks'),
    })
  })
})

describe('a query that is answered a second before a block', () => {
  const plan = planOf({
    steps: [
      { name: 'serve', variant: 6, pause: 1 },
      { name: 'userQuery', variant: 0, pause: 1_000 },
      { name: 'block', variant: 0 },
    ],
    end: 'drain',
  })

  it('passes the run', async () => {
    expect(await random(['--plan', plan])).toEqual({
      status: 0,
      output: expect.stringContaining('All promises hold'),
    })
  })

  it('fails the run if its answer is lost, because the block came too late to be the cause', async () => {
    expect(await random(['--plan', plan], withFault('lost-answers'))).toEqual({
      status: 1,
      output: expect.stringContaining('the query 2 has no answer'),
    })
  })
})

it('each promise is a sentence of the manual or of a doc comment', () => {
  const sources = readdirSync(join(root, 'lib'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => `lib/${file}`)
  const prose = [...pages(root), ...sources]
    .map((file) => readFileSync(join(root, file), 'utf8'))
    .join('\n')
    .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
    .replace(/[\s*]+/g, ' ')
  expect(PROMISES.map(({ says }) => says).filter((sentence) => !prose.includes(sentence))).toEqual([])
})
