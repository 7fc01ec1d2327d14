import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { JobState } from 'serfx/jobs'
import { askOnce } from '../support/agents/ask'
import { SerfAgent } from '../support/agents/serf-agent'
import { fromManual } from '../support/hosts/manual'
import { JobFolder } from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { packedFolder } from '../support/run/packed'
import { until } from '../support/time/until'

const INSTALLER = `#!/bin/sh
echo "installing $1"
until [ -e "$0.done" ]; do sleep 0.05; done
`

needs('unix').describe('install.mjs of the manual', () => {
  let folder: JobFolder
  let agent: SerfAgent

  beforeEach(async () => {
    folder = new JobFolder()
    const cwd = mkdtempSync(join(packedFolder(), 'install-'))
    const script = fromManual('install.mjs').replace(/\/opt\/app|\/var\/lib\/app-install/g, () => folder.path)
    writeFileSync(join(cwd, 'install.mjs'), script, { mode: 0o755 })
    writeFileSync(folder.at('install'), INSTALLER, { mode: 0o755 })
    const config = { event_handlers: ['query:install=./install.mjs'] }
    agent = await SerfAgent.start({ config, cwd, env: folder.environment })
  })

  afterEach(async () => {
    try {
      await agent.stop()
    } finally {
      await folder[Symbol.asyncDispose]()
    }
  })

  const ask = (payload: string) => askOnce(agent, 'install', payload)
  const check = async () => JSON.parse(await ask('check')) as JobState
  const finished = () => until('the job is finished', async () => (await check()).status === 'finished')

  async function finishInstalling() {
    writeFileSync(folder.at('install.done'), '')
    await finished()
  }

  it('refuses a second version until the first has ended', async () => {
    expect(await ask('restart v1.2.3')).toBe('success')
    expect(await ask('restart v1.2.4')).toBe('failed')
    expect(await ask('start v1.2.4')).toBe('failed')
    await finishInstalling()
    expect(await check()).toMatchObject({ name: 'v1.2.3', exitstatus: 0 })

    expect(await ask(' Restart  v1.2.4\r\n')).toBe('success')
    await finished()
    expect(await check()).toMatchObject({ name: 'v1.2.4', exitstatus: 0 })
    expect(folder.read('output.log')).toBe('installing v1.2.3\ninstalling v1.2.4\n')
  })

  it('needs no version for check, tail and stop', async () => {
    expect(await ask('start v1.2.3')).toBe('success')
    await until('the job runs', async () => (await check()).status !== 'invoking')
    await until('the installer prints', async () => (await ask('tail')) === 'installing v1.2.3')
    expect(await check()).toMatchObject({ status: 'running', name: 'v1.2.3' })
    expect(await ask('stop')).toBe('success')
    await finished()
    expect(await check()).toMatchObject({ name: 'v1.2.3', signal: 'SIGTERM' })
  })

  it('neither runs a bad version nor deletes the last result', async () => {
    const refusal = 'failed: add a version, such as v1.2.3'
    expect(await ask('start latest')).toBe(refusal)
    expect(await ask('start v1.2.3')).toBe('success')
    await finishInstalling()
    const result = await check()

    for (const version of ['', '--force', 'v1;true', 'v1/../v2', `v${'1'.repeat(200)}`])
      expect(await ask(`restart ${version}`)).toBe(refusal)
    expect(await ask('RESTART')).toBe(refusal)
    expect(await check()).toEqual(result)
    expect(folder.read('output.log')).toBe('installing v1.2.3\n')
  })
})
