import { spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { TestAgent } from 'serfx/testing'
import { freePort } from '../support/agents/free-port'
import { SerfAgent } from '../support/agents/serf-agent'
import { until } from '../support/time/until'
import { needs } from '../support/run/needs'
import { npm } from '../support/run/npm'
import { npmRun } from '../support/run/npm-script'
import { BUILD_SPEC_TIMEOUT } from '../support/run/run-to-end'

const ROOT = resolve(__dirname, '../..')

jest.setTimeout(BUILD_SPEC_TIMEOUT)

needs('unix').it("the README's command installs the build tools first, and stops if packing fails", () => {
  const readme = readFileSync(join(ROOT, 'examples/dashboard/README.md'), 'utf8')
  const [command = ''] = /^.*npm install --global.*$/m.exec(readme) ?? []
  const npm = 'npm() { echo "$1" >&2; [ "$1" != pack ]; }'
  const result = spawnSync('sh', ['-c', `${npm}; ${command}`], { encoding: 'utf8' })
  expect(result).toMatchObject({ status: 1, stderr: 'ci\npack\n' })
})

needs('unix').it(
  'the package needs no other one, shows an agent or a demo cluster, and ends when it is told to',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'serfx-dashboard-'))
    const pack = ['pack', '--silent', '--ignore-scripts=false', './examples/dashboard']
    npm([...pack, '--pack-destination', folder], ROOT)
    const [packed = ''] = readdirSync(folder)
    writeFileSync(join(folder, 'package.json'), '{}')
    npm(['install', '--silent', '--offline', '--no-audit', `./${packed}`], folder)
    const start = (...args: string[]) => {
      const program = spawn(join(folder, 'node_modules/.bin/serfx-dashboard'), args, {
        cwd: folder,
        env: { ...process.env, XDG_STATE_HOME: folder },
        stdio: ['ignore', 'pipe', 'pipe'],
      })
      let output = ''
      for (const stream of [program.stdout, program.stderr])
        stream.on('data', (text) => (output += String(text)))
      const ended = new Promise((end) => program.once('exit', end))
      return {
        program,
        ended,
        printed: (text: RegExp) => until(`it prints ${String(text)}`, () => text.exec(output)?.[0]),
      }
    }
    await using first = await TestAgent.start({ authKey: 'secret' })
    await using second = await TestAgent.start({ authKey: 'secret' })
    writeFileSync(join(folder, 'key'), 'secret')
    const demo = start('--demo', '--listen', '127.0.0.1:0')
    const listen = `127.0.0.1:${await freePort()}`
    const agents = [first, second].flatMap(({ host, port }) => ['--agent', `${host}:${port}`])
    const real = start(...agents, '--auth-key-file', 'key', '--no-login', '--listen', listen)
    try {
      const demoUrl = await demo.printed(/http:\S+/)
      const metrics = await until('the demo cluster', async () => {
        const text = await (await fetch(`${demoUrl}metrics`)).text()
        return text.includes('serf_member_status{') ? text : ''
      })
      expect(metrics).toContain('serf_members{status="alive"} 59\n')
      expect(metrics).toContain('serf_members{status="failed"} 1\n')
      const refused = start('--demo', '--listen', new URL(demoUrl).host)
      await refused.printed(/already in use/)
      expect(await refused.ended).toBe(1)
      const url = await real.printed(/http:\S+/)
      expect(await (await fetch(url)).text()).toContain('main.js')
      expect((await fetch(`${url}main.js`)).status).toBe(200)
      await until('the agent', async () => (await fetch(`${url}healthz`)).status === 200)
      for (const agent of [first, second]) {
        await real.printed(new RegExp(`\\d\\d:\\d\\d:\\d\\d Connected to 127.0.0.1:${agent.port}`))
        await agent.stop()
      }
      await real.printed(/ECONNREFUSED.*Check whether Serf runs/)
      demo.program.kill('SIGINT')
      real.program.kill('SIGTERM')
      expect([await demo.ended, await real.ended]).toEqual([130, 143])
      const files = readdirSync(join(folder, 'serfx-dashboard'))
      expect(files).toHaveLength(1)
      expect(await real.printed(/(?<=The history is kept in ).+/)).toBe(
        join(folder, 'serfx-dashboard', ...files),
      )
    } finally {
      demo.program.kill('SIGKILL')
      real.program.kill('SIGKILL')
      rmSync(folder, { recursive: true })
    }
  },
)

// These are in this file because `npm pack` builds the dashboard in the same folder.
it('npm run dashboard builds it, and passes arguments on', () => {
  expect(npm(['run', '--silent', 'dashboard', '--', '--help'], ROOT).stdout).toContain('--agent HOST:PORT')
})

needs('unix').it('npm run dashboard shows the agent that you name', async () => {
  await using agent = await SerfAgent.start()
  const address = `${agent.host}:${agent.port}`
  await using running = npmRun(['dashboard', '--', `--agent=${address}`, '--listen', '127.0.0.1:0'])
  expect(await running.printed(/Connected to \S+\n/)).toBe(`Connected to ${address}\n`)
})

needs('unix').it.each([
  ['Ctrl-C', 130],
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const)('npm run dashboard serves the page, and has ended when npm ends at %s', async (how, status) => {
  await using running = npmRun(['dashboard', '--', '--listen', '127.0.0.1:0'])
  const url = await running.printed(/http:\S+/)
  await running.printed(/This is a demo cluster/)
  expect(await (await fetch(url)).text()).toContain('main.js')
  expect(await running.stop(how)).toBe(status)
  await expect(fetch(url)).rejects.toThrow()
})
