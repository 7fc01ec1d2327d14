import { buildSync } from 'esbuild'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { TestAgent } from 'serfx/testing'
import { SerfAgent } from '../support/agents/serf-agent'
import { runFolder } from '../support/run/run-folder'
import { until } from '../support/time/until'
import type { Census } from './census'
import type { Plan } from './measure'
import { COMMANDS } from './workloads/commands'
import { CONNECTIONS } from './workloads/connections'
import { MEMBERS } from './workloads/members'
import { QUERIES } from './workloads/queries'
import { STREAMS } from './workloads/streams'
import { TAGS } from './workloads/tags'

const SETTINGS = { tags: { role: 'web' }, encryptKey: Buffer.alloc(16).toString('base64') }

const program = join(runFolder(), `${process.pid}-measure.cjs`)
beforeAll(() => {
  const entryPoints = [join(__dirname, 'measure.ts')]
  buildSync({ entryPoints, outfile: program, bundle: true, platform: 'node', target: 'node26' })
})

/** Real agents would need several seconds to reap each member. */
async function startReapingAgent(): Promise<TestAgent> {
  const agent = await TestAgent.start({ quiescentPeriod: 0 })
  agent.onUserEvent('add', ({ text }) => agent.join({ name: text, tags: { [text]: text } }))
  agent.onUserEvent('reap', ({ text }) => {
    agent.fail(text)
    agent.reap(text)
  })
  return agent
}

/** Returns how many objects of each class these workloads leave behind. Counting is slow, so they share a process. */
async function keptBy(workloads: readonly string[]): Promise<Census> {
  await using stack = new AsyncDisposableStack()
  const plan: Plan = []
  const realAgents: SerfAgent[] = []
  for (const name of workloads) {
    const agent = stack.use(await (name.includes('reaped') ? startReapingAgent() : SerfAgent.start(SETTINGS)))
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

it.concurrent.each([
  ['commands that succeed, fail, time out or are given up', COMMANDS],
  ['queries that it has sent or received', QUERIES],
  ['the earlier subscribers and values of streams and monitors', STREAMS],
  ['the subscribers of membership, host names and reaped members', MEMBERS],
  ['a keepTags that has ended, or its earlier tags', TAGS],
  ['earlier connections, and a closed client is collected', CONNECTIONS],
])('a long-lived client keeps nothing of %s', async (_, workloads) => {
  expect(await keptBy(Object.keys(workloads))).toEqual({})
})

it.concurrent('the measurement finds subscribers and strings that a program keeps', async () => {
  const kept = await keptBy(['a program that leaks'])
  expect(Object.keys(kept)).toEqual(expect.arrayContaining(['Delivery', 'entries of Set']))
})
