import { buildSync } from 'esbuild'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { SerfAgent } from '../support/agents/serf-agent'
import { runFolder } from '../support/run/run-folder'
import { until } from '../support/time/until'
import { AGENTS } from './agents'
import type { Census } from './census'
import type { Plan } from './measure'
import { byName, type Workload } from './workload'
import { GROUPS, LEAKING } from './workloads'

const program = join(runFolder(), `${process.pid}-measure.cjs`)
beforeAll(() => {
  const entryPoints = [join(__dirname, 'measure.ts')]
  buildSync({ entryPoints, outfile: program, bundle: true, platform: 'node', target: 'node26' })
})

/** Returns how many objects of each class these workloads leave behind. Counting is slow, so they share a process. */
async function keptBy(workloads: Record<string, Workload>): Promise<Census> {
  await using stack = new AsyncDisposableStack()
  const plan: Plan = []
  const realAgents: SerfAgent[] = []
  for (const [name, workload] of Object.entries(workloads)) {
    const agent = stack.use(await AGENTS[workload.agent ?? 'real']())
    if (agent instanceof SerfAgent) realAgents.push(agent)
    plan.push([name, { host: agent.host, port: agent.port }])
  }
  // An agent can crash if a stream ends during one of its events, and it reports its own join after a second.
  await until('the agents have joined', () =>
    realAgents.every(({ log }) => log.includes('event: member-join')),
  )

  // The optimizing compilers can hold on to an object for a while.
  const args = ['--disable-optimizing-compilers', program, JSON.stringify(plan)]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  return JSON.parse(stdout) as Census
}

it.concurrent.each(GROUPS)('a long-lived client keeps nothing of %s', async (_, workloads) => {
  expect(await keptBy(workloads)).toEqual({})
})

it.concurrent('the measurement finds subscribers and strings that a program keeps', async () => {
  const kept = await keptBy(LEAKING)
  expect(Object.keys(kept)).toEqual(expect.arrayContaining(['Delivery', 'entries of Set']))
})

it('two workloads cannot have one name', () => {
  expect(() => byName([LEAKING, LEAKING])).toThrow('two workloads are called "a program that leaks"')
})
