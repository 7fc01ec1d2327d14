import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { withoutSerf } from '../support/run/processes'
import { pages } from '../support/run/snippets'
import { PROMISES } from './promises'

const root = join(__dirname, '../..')

/** The sequences replace the timers of their process, so they cannot run inside jest. */
async function random(
  args: string[],
  nodeOptions: string[] = [],
): Promise<{ status: unknown; output: string }> {
  const child = spawn(process.execPath, [...nodeOptions, '--import', 'tsx', 'spec/random/run.ts', ...args], {
    cwd: root,
    env: withoutSerf(process.env),
    timeout: 400_000,
  })
  const [stdout, stderr, [status]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close') as Promise<unknown[]>,
  ])
  return { status, output: stdout + stderr }
}

it('the promises of the manual hold for random calls and faults', async () => {
  const { status, output } = await random(['--runs', '450', '--seed', '1'])
  if (output.includes('has not happened again')) console.warn(output)
  expect(output).toContain('All promises hold in 450 sequences')
  expect(status).toBe(0)
}, 440_000)

it.concurrent.each([
  ['fails for an uncaught exception', 'throw new Error("planted")', 1, 'has failed'],
  ['fails for an unhandled rejection', 'Promise.reject("planted")', 1, 'has failed'],
  ['prints another failure', 'process.emitWarning("planted")', 0, 'has not happened again'],
])('the run %s that does not come again, with its plan', async (_, fault, status, verdict) => {
  const plan = JSON.stringify({
    options: {},
    agents: 1,
    authKey: '',
    scripts: 0,
    jitter: 0,
    steps: [],
    end: 'close',
  })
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
  const plan = JSON.stringify({
    options: { timeout: 300 },
    agents: 1,
    authKey: '',
    scripts: 0,
    jitter: 0,
    steps: [
      { name: 'members', variant: 0, pause: 1 },
      { name: 'silenceAll', variant: 0 },
      { name: 'block', variant: 33, pause: 1 }, // 400 ms twice, with 50 ms in between
      { name: 'members', variant: 0, pause: 65_000 },
    ],
    end: 'close',
  })

  it('ends in time', async () => {
    expect(await random(['--plan', plan])).toEqual({
      status: 0,
      output: expect.stringContaining('All promises hold'),
    })
  })

  it('fails the run if its extension never ends', async () => {
    const withFault = ['--require', 'tsx/cjs', '--require', './spec/random/endless-extension.ts']
    expect(await random(['--plan', plan], withFault)).toEqual({
      status: 1,
      output: expect.stringContaining('it has taken more than 1102 ms outside of blocks'),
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
