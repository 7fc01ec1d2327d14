import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { buildSync } from 'esbuild'
import { freePort } from '../support/agents/free-port'
import { SerfAgent } from '../support/agents/serf-agent'

const run = promisify(execFile)
const root = join(__dirname, '..', '..')
let folder: string
let agent: SerfAgent

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'serfx-process-'))
  buildSync({
    entryPoints: [join(root, 'lib', 'index.ts')],
    outfile: join(folder, 'serfx.js'),
    bundle: true,
    platform: 'node',
    logLevel: 'error',
  })
  buildSync({
    entryPoints: [require.resolve('rxjs')],
    outfile: join(folder, 'rxjs.js'),
    bundle: true,
    platform: 'node',
    logLevel: 'error',
  })
  agent = await SerfAgent.start()
})
afterAll(async () => {
  await agent.stop()
  rmSync(folder, { recursive: true, force: true })
})

const WATCH_EXIT = `require(${JSON.stringify(join(root, 'spec/fixtures/handler/watch-exit.cjs'))})()`

/** Runs a script. Once its work is done, nothing may keep it alive, unless it `stays`. */
async function ends(body: string, port = agent.port, { stays = false } = {}): Promise<string> {
  const file = join(folder, `script-${Math.random().toString(36).slice(2)}.js`)
  writeFileSync(
    file,
    `const { createClient, respond } = require('./serfx.js')
     const { firstValueFrom, NEVER, Subject, take } = require('./rxjs.js')
     const where = { host: '127.0.0.1', port: ${port} }
     const main = async () => { ${body} }
     const done = (value) => {
       console.log(value)
       ${stays ? '' : WATCH_EXIT}
     }
     main().then(done, (error) => done(error.code))`,
  )
  const { stdout, stderr } = await run(process.execPath, ['--trace-warnings', file], { timeout: 50_000 })
  expect(stderr).toBe('')
  return stdout.trim()
}

describe('a script ends by itself', () => {
  it.each([
    ['with its answer', 'return (await firstValueFrom(createClient(where).members())).length', '1'],
    [
      'with the heartbeat on',
      'return (await firstValueFrom(createClient({ ...where, heartbeat: 5_000 }).members())).length',
      '1',
    ],
    [
      'with a stream that lingers',
      `const client = createClient({ ...where, watchDrops: true })
       const seen = firstValueFrom(client.stream('user:x'))
       await firstValueFrom(client.event('x', 'text'))
       return (await seen).text`,
      'text',
    ],
    [
      'with a membership that was looked at once',
      'return (await firstValueFrom(createClient(where).membership())).size',
      '1',
    ],
    [
      'with a monitor that was read',
      `const client = createClient(where)
       return (await firstValueFrom(client.monitor('info').pipe(take(1)))).length > 0`,
      'true',
    ],
    [
      'after drain() has given up an answer',
      `const client = createClient(where)
       const asked = new Subject()
       const never = () => (asked.next(), NEVER)
       client.stream('query:work').pipe(respond(never)).subscribe()
       await firstValueFrom(client.stats())
       client.query('work').subscribe({ error: () => undefined })
       await firstValueFrom(asked)
       return firstValueFrom(client.drain({ timeout: 10 })).catch(({ code }) => code)`,
      'TIMEOUT',
    ],
    [
      'without a limit of time',
      'return (await firstValueFrom(createClient({ ...where, timeout: 0 }).members())).length',
      '1',
    ],
  ])('%s', async (_, body, output) => {
    expect(await ends(body)).toBe(output)
  })

  it('where nobody listens', async () => {
    expect(await ends('await firstValueFrom(createClient(where).members())', await freePort())).toBe(
      'ECONNREFUSED',
    )
  })

  it('but not while it waits for the agent to come back', async () => {
    const doomed = await SerfAgent.start()
    const body = `const client = createClient(where)
      client.stream().subscribe({ complete: () => console.log('completed') })
      await firstValueFrom(client.stats())
      process.kill(${doomed.pid}, 'SIGKILL')
      setTimeout(() => (client.close(), ${WATCH_EXIT}), 1_000).unref()
      return 'waiting'`
    const done = ends(body, doomed.port, { stays: true })
    await doomed.exited()
    expect(await done).toBe('waiting\ncompleted')
    await doomed.stop()
  })
})
