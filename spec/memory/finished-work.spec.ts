import { buildSync } from 'esbuild'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { TestAgent } from 'serfx/testing'
import { SerfAgent } from '../support/agents/serf-agent'
import { runFolder } from '../support/run/run-folder'
import { until } from '../support/time/until'
import type { Census } from './census'
import { FINISHED_WORK } from './workloads'

const REAPED = 'members that have been reaped' satisfies keyof typeof FINISHED_WORK
const SETTINGS = { tags: { role: 'web' }, encryptKey: Buffer.alloc(16).toString('base64') }

const program = join(runFolder(), `${process.pid}-measure.cjs`)
beforeAll(() => {
  const entryPoints = [join(__dirname, 'measure.ts')]
  buildSync({ entryPoints, outfile: program, bundle: true, platform: 'node', target: 'node26' })
})

/** Runs a workload in another process, and returns how many objects of each class it has left behind. */
async function keptBy(workload: string, { host, port }: { host: string; port: number }): Promise<Census> {
  const env = { ...process.env, SERF_RPC_ADDR: `${host}:${port}` }
  // The optimizing compilers can hold on to an object for a while.
  const args = ['--disable-optimizing-compilers', program, workload]
  const { stdout } = await promisify(execFile)(process.execPath, args, { env })
  return JSON.parse(stdout) as Census
}

async function startAgent(): Promise<SerfAgent> {
  const agent = await SerfAgent.start(SETTINGS)
  // An agent can crash if a stream ends during one of its events, and it reports its own join after a second.
  await until('the agent has joined', () => agent.log.includes('Received event: member-join'))
  return agent
}

describe('a long-lived client keeps nothing of', () => {
  it.concurrent.each(Object.keys(FINISHED_WORK).filter((title) => title !== REAPED))(
    '%s',
    async (workload) => {
      await using agent = await startAgent()
      expect(await keptBy(workload, agent)).toEqual({})
    },
  )

  // Real agents would need several seconds for each member.
  it.concurrent(REAPED, async () => {
    await using agent = await TestAgent.start({ quiescentPeriod: 0 })
    agent.onUserEvent('add', ({ text }) => agent.join({ name: text, tags: { [text]: text } }))
    agent.onUserEvent('reap', ({ text }) => {
      agent.fail(text)
      agent.reap(text)
    })
    expect(await keptBy(REAPED, agent)).toEqual({})
  })
})

it.concurrent('the measurement finds subscribers and strings that a program keeps', async () => {
  await using agent = await TestAgent.start()
  const kept = await keptBy('a program that leaks', agent)
  expect(Object.keys(kept)).toEqual(expect.arrayContaining(['Delivery', 'entries of Set']))
})
