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
async function random(...args: string[]): Promise<{ status: unknown; output: string }> {
  const child = spawn(process.execPath, ['--import', 'tsx', 'spec/random/run.ts', ...args], {
    cwd: root,
    env: withoutSerf(process.env),
    timeout: 200_000,
  })
  const [stdout, stderr, [status]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close') as Promise<unknown[]>,
  ])
  return { status, output: stdout + stderr }
}

it('the promises of the manual hold for random calls and faults', async () => {
  const { status, output } = await random('--runs', '350', '--seed', '1')
  expect(output).toContain('All promises hold in 350 sequences')
  expect(status).toBe(0)
}, 240_000)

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
