import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { needs } from '../support/run/needs'
import { isAlive } from '../support/run/processes'
import { until } from '../support/time/until'

const STEPS = pathToFileURL(join(__dirname, '../../scripts/steps.mjs')).href
const cwd = join(__dirname, '../fixtures/handler')

/** The arguments for a program that runs these steps, as scripts/test.mjs does. */
const program = (...steps: string[][]) => [
  '--input-type=module',
  '--eval',
  `import { runSteps, stopSteps } from ${JSON.stringify(STEPS)}
   process.on('SIGINT', stopSteps).on('SIGTERM', stopSteps)
   process.exitCode = (await runSteps(${JSON.stringify(steps)})) ? 0 : 1`,
]
const print = (word: string) => ['node', 'tool.cjs', 'fill', '1', word]

describe('the steps of the test commands', () => {
  it.each([
    ['succeeds', print('second'), 0, ['xfirst', 'xsecond', 'xlast']],
    ['fails', ['node', 'tool.cjs', 'fail', '3'], 1, ['xfirst']],
    ['is not installed', ['no-such-program'], 1, ['xfirst']],
  ])('go on only after a success: the second one %s', (_what, step, expectedStatus, words) => {
    const args = program(print('first'), step, print('last'))
    const { status, stdout } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' })
    expect([status, stdout.match(/^x\w+/gm)]).toEqual([expectedStatus, words])
  })

  needs('unix').it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)('end with all their processes at %s', async (signal, status) => {
    const args = program(['node', 'tool.cjs', 'child', 'ignore', 'wait'], print('next'))
    const test = spawn(process.execPath, args, { cwd })
    let output = ''
    test.stdout.on('data', (text) => (output += String(text)))
    const pid = Number(await until('the step has a child', () => /^\d+$/m.exec(output)?.[0]))
    test.kill(signal)
    expect(await once(test, 'close')).toEqual([status, null])
    await until('the child has ended', () => !isAlive(pid))
    expect(output).not.toContain('next')
  })
})
