import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { PARTS } from '../../examples/demo/parts'
import { valueOf } from '../support/observe/values'
import { needs } from '../support/run/needs'
import { npmRun } from '../support/run/npm-script'
import { Program } from '../support/run/program'
import { runFolder } from '../support/run/run-folder'
import { BUILD_SPEC_TIMEOUT } from '../support/run/run-to-end'

/** With real agents, the demo takes ten seconds on an idle machine. */
const DEMO_DEADLINE = 120_000

/** The ports that its first line names, of which nobody may listen on any once it has ended. */
const agentPorts = (output: string) => [...output.matchAll(/ at (\d+)/g)].map(([, port]) => Number(port))

const listens = (port: number) =>
  new Promise<boolean>((resolve) => {
    const socket = connect(port, '127.0.0.1')
    socket.once('error', () => resolve(false))
    socket.once('connect', () => {
      socket.destroy()
      resolve(true)
    })
  })

async function expectNoAgents(output: string): Promise<void> {
  const ports = agentPorts(output)
  expect(ports).toHaveLength(3)
  expect(await Promise.all(ports.map(listens))).toEqual([false, false, false])
}

describe('demo.ts', () => {
  it('shows the main job on three agents, and leaves none behind', async () => {
    await using program = Program.example('demo.ts', [], {
      env: { SERF_RPC_AUTH: 'the key of another agent' },
    })
    const lines = await program.succeeded(DEMO_DEADLINE)
    await expectNoAgents(program.stdout)
    for (const name of ['ada', 'bert', 'cleo'])
      expect(lines).toContainEqual(expect.stringMatching(new RegExp(`^ +${name} +127.0.0.1:\\d+ +alive`)))
    expect(lines).toContain('    deploy: v1.2.3')
    expect(lines).toContainEqual(expect.stringMatching(/^ +skipped: .*version: .*expected string/))
    const answers = lines.filter((line) => line.includes(' answers ')).sort()
    expect(answers).toEqual([
      '    ada answers HELLO number 1',
      '    bert answers HELLO number 2',
      '    cleo answers HELLO number 3',
    ])
    expect(lines.filter((line) => / \d+\.\d\d ms /.test(line))).toHaveLength(3)
    for (const name of ['ada', 'bert']) expect(lines).toContain(`    ${name} lists cleo as failed`)
  })

  it('runs on test agents where no serf can be had, and says so in its first line', async () => {
    await using program = Program.example('demo.ts', [], { env: { SERF_BIN: '/nowhere/serf' } })
    const lines = await program.succeeded()
    expect(lines[0]).toContain('serf is not installed')
    expect(lines.filter((line) => line.includes(' answers '))).toHaveLength(3)
    expect(lines.filter((line) => / \d+\.\d\d ms /.test(line))).toHaveLength(3)
    expect(lines).toContain('    ada lists cleo as failed')
  })

  it('asks again when an answer is lost, as Serf may lose one', async () => {
    await using agent = await TestAgent.start({ name: 'ada', queryTimeout: 1_000 })
    using client = createClient({ host: agent.host, port: agent.port })
    agent.faults.next('respond').reply({ error: '' })
    const part = PARTS.find(({ title }) => title.startsWith('A query'))
    const lines = part?.run([{ name: 'ada', client, kill: () => agent.stop() }])
    expect(lines && (await valueOf(lines))).toEqual(['ada answers HELLO number 1'])
  })

  needs('unix').it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)('leaves none behind on %s', async (signal, status) => {
    await using program = Program.example('demo.ts')
    await program.printed('Members')
    program.signal(signal)
    expect(await program.ended()).toBe(status)
    await expectNoAgents(program.stdout)
    expect(program.stderr).toBe('')
  })
})

needs('unix').it.each([
  ['Ctrl-C', 130],
  ['SIGTERM', 143],
] as const)(
  'npm run demo leaves neither agents nor their folders behind at %s',
  async (how, status) => {
    const TMPDIR = mkdtempSync(join(runFolder(), 'demo-'))
    execFileSync(process.env['SERF_BIN'] ?? 'serf', ['version']) // Otherwise the demo would try to install Serf.
    await using npm = npmRun(['demo'], { TMPDIR })
    const firstLine = await npm.printed(/^3 × .*\n/m)
    expect(await npm.stop(how)).toBe(status)
    await expectNoAgents(firstLine)
    expect(readdirSync(TMPDIR).filter((name) => name.startsWith('serfx-'))).toEqual([])
  },
  BUILD_SPEC_TIMEOUT,
)
