/** Starts run.ts for a spec. The sequences replace the timers of their process, so they cannot run inside jest. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { withoutSerf } from '../support/run/processes'
import type { Plan } from './plan'

/** @param timeout Shorter than that of the spec, so that a run which hangs does not outlive it. */
export async function random(
  args: string[],
  nodeOptions: string[] = [],
  timeout = 170_000,
): Promise<{ status: unknown; output: string }> {
  const child = spawn(process.execPath, [...nodeOptions, '--import', 'tsx', 'spec/random/run.ts', ...args], {
    cwd: join(__dirname, '../..'),
    env: withoutSerf(process.env),
    timeout,
  })
  const [stdout, stderr, [status]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close') as Promise<unknown[]>,
  ])
  return { status, output: stdout + stderr }
}

const SIMPLEST: Plan = {
  options: {},
  agents: 1,
  authKey: '',
  scripts: 0,
  jitter: 0.99,
  steps: [],
  end: 'close',
}

/** The argument of `--plan`. */
export const planOf = (plan: Partial<Plan>): string => JSON.stringify({ ...SIMPLEST, ...plan })

/** The options with which Node loads a file of `planted/` first. */
export const withFault = (name: string): string[] => [
  ...['--require', 'tsx/cjs'],
  ...['--require', `./spec/random/planted/${name}.ts`],
]
