import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { TestAgent } from 'serfx/testing'
import { freePort } from '../support/agents/free-port'
import { needs } from '../support/run/needs'
import { BUILD_SPEC_TIMEOUT, runToEnd } from '../support/run/run-to-end'
import { until } from '../support/time/until'

needs('unix').describe('SIGHUP saves the history and ends the dashboard', () => {
  let folder: string
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'serfx-dashboard-'))
    const build = join(__dirname, '../../examples/dashboard/build.mjs')
    expect(runToEnd(process.execPath, [build, folder])).toMatchObject({ status: 0 })
  }, BUILD_SPEC_TIMEOUT)
  afterAll(() => rmSync(folder, { recursive: true }))

  const DURING_SAVE = ['--require', join(__dirname, '../fixtures/dashboard/sighup-during-save.cjs')]

  it.each<[string, NodeJS.Signals, string[]]>([
    ['if it comes once', 'SIGHUP', []],
    ['if a second one comes meanwhile', 'SIGHUP', DURING_SAVE],
    ['if it comes just after SIGTERM, even on a busy machine', 'SIGTERM', DURING_SAVE],
  ])('%s', async (_when, signal, preload) => {
    await using agent = await TestAgent.start()
    const state = mkdtempSync(join(folder, 'state-'))
    const listen = `127.0.0.1:${await freePort()}`
    const args = ['--agent', `${agent.host}:${agent.port}`, '--listen', listen]
    const dashboard = spawn(process.execPath, [...preload, join(folder, 'serfx-dashboard.js'), ...args], {
      env: { ...process.env, XDG_STATE_HOME: state },
      stdio: 'ignore',
    })
    const exited = once(dashboard, 'exit')
    try {
      const reports = (metric: string) =>
        until(metric, async () => (await (await fetch(`http://${listen}/metrics`)).text()).includes(metric))
      await agent.streaming('user')
      await reports('serf_members{status="alive"} 1')
      agent.userEvent('deploy', 'v1', { coalesce: false })
      await reports('serf_events_total{type="user"} 1')
      dashboard.kill(signal)
      expect(await exited).toEqual([null, 'SIGHUP'])
      const saved = join(state, 'serfx-dashboard')
      const files = readdirSync(saved)
      expect(files).toEqual([expect.stringMatching(/\.jsonl$/)])
      expect(readFileSync(join(saved, ...files), 'utf8')).toContain('"names":["deploy"]')
    } finally {
      dashboard.kill('SIGKILL')
    }
  })
})
