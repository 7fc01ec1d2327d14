import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runHandler, TestAgent } from 'serfx/testing'
import { askOnce } from '../support/agents/ask'
import { SerfAgent } from '../support/agents/serf-agent'
import { fromManual, fromPage, replaced } from '../support/hosts/manual'
import { ended, JobFolder, runs } from '../support/run/job-folder'
import { needs } from '../support/run/needs'
import { packedFolder } from '../support/run/packed'
import { quote } from '../support/run/quote'
import { until } from '../support/time/until'

const { it } = needs('linux')

/** The flags in the row of security.md that begins with this pattern. */
const flagsFor = (row: string): string[] =>
  fromPage('security.md', new RegExp(`\\| ${row}[^|]*\\| \`([^\`]+)\``)).split(' ')

/** Saves a script, and returns its command line. `paths` replaces those of the page. */
function commandOf(code: string, rows: string[], paths: Record<string, string> = {}): string {
  const file = join(mkdtempSync(join(packedFolder(), 'permission-')), 'script.mjs')
  writeFileSync(file, code)
  const own: Record<string, string> = { '/opt/handlers': packedFolder(), ...paths }
  const flags = ['any program', ...rows]
    .flatMap(flagsFor)
    .map((flag) => flag.replace(/(?<==)\/.+/, (path) => own[path] ?? path))
  return [process.execPath, '--permission', ...flags, file].map(quote).join(' ')
}

const COUNT = `
  import { map } from 'rxjs'
  import { createClient } from 'serfx'
  import { events$, ofQuery, respond } from 'serfx/handler'
  const { membership } = createClient({ waitOnFirstConnect: true })
  const count = () => membership().pipe(map(({ size }) => String(size)))
  events$.pipe(ofQuery(), respond(count, { onError: ({ message }) => message })).subscribe()`

async function answerOf(command: string): Promise<string | undefined> {
  await using agent = await TestAgent.start({ members: [{}] })
  const env = { SERF_RPC_ADDR: `${agent.host}:${agent.port}` }
  const { answer, explanation } = await runHandler(
    command,
    { type: 'query', name: 'count' },
    { env, timeout: 40_000 },
  )
  return answer?.text ?? explanation
}

it('with the flags of the manual, a script answers without a warning', async () => {
  const upcase = commandOf(fromManual('upcase.mjs'), [])
  const { answer } = await runHandler(
    upcase,
    { type: 'query', name: 'upcase', payload: 'foo' },
    { timeout: 40_000 },
  )
  expect(answer?.text).toBe('FOO')
})

it('so does a script with a client', async () => {
  expect(await answerOf(commandOf(COUNT, ['a client']))).toBe('2')
})

it('without the flags for a client, it fails in spite of waitOnFirstConnect, and names --allow-net', async () => {
  expect(await answerOf(commandOf(COUNT, []))).toMatch(/^membership: .*\(ERR_ACCESS_DENIED\).* --allow-net$/)
})

it('with the flags of the manual, an agent controls a job, and no answer has a warning', async () => {
  await using folder = new JobFolder()
  const [data, cwd] = [folder.at('data'), folder.at('shop')]
  for (const path of [data, cwd]) mkdirSync(path)
  const backup = replaced(fromManual('backup.mjs'), "'-c', '", "'-c', 'pwd; sleep 300; ")
  const code = replaced(backup, 'timeout:', `cwd: '${cwd}', timeout:`).replaceAll('/var/lib/backup', data)
  const rows = ['a \\[job', 'the folders', "a job's `cwd`"]
  const command = commandOf(code, rows, { '/var/lib/backup': data, '/srv/shop': cwd })
  const config = { event_handlers: [`query:backup=${command}`] }
  await using agent = await SerfAgent.start({ config, env: folder.environment })
  const ask = (word: string) => askOnce(agent, 'backup', word)
  const state = async () => JSON.parse(await ask('check')) as { status: string }

  expect(await ask('start')).toBe('success')
  await folder.sleeping(1)
  expect(await state()).toMatchObject({ status: 'running' })
  expect(await ask('tail')).toBe(cwd)
  expect(await ask('stop')).toBe('success')
  await until('the end of the job', async () => (await state()).status === 'finished')
  expect(await ask('reap')).toBe('success')
})

it("with the flags of the manual, a job does not keep its script's lock", async () => {
  await using folder = new JobFolder()
  const options = folder.options({ command: ['sleep', '300'] })
  const code = `import { AsyncJob } from 'serfx/jobs'\nnew AsyncJob(${JSON.stringify(options)}).start()`
  const command = commandOf(code, ['a \\[job', 'the folders'], { '/var/lib/backup': folder.path })
  execFileSync('bash', ['-c', `( flock 200; ${command} ) 200>lock`], { cwd: folder.path })
  await runs(folder.job(options))
  expect(spawnSync('flock', ['--nonblock', folder.at('lock'), 'true']).status).toBe(0)
})

it.each([
  ['keeps a PWD that is a link to its cwd', 'current', 'current'],
  ['corrects a PWD that names another folder', '.', 'v1'],
])('with the flags of the manual, a job %s', async (_, from, expected) => {
  await using folder = new JobFolder()
  const [data, cwd] = [folder.at('data'), folder.at('v1')]
  for (const path of [data, cwd]) mkdirSync(path)
  symlinkSync(cwd, folder.at('current'))
  const files = { state: join(data, 'state.json'), stdout: join(data, 'out') }
  const options = folder.options({ command: ['printenv', 'PWD'], cwd, ...files })
  const code = `import { AsyncJob } from 'serfx/jobs'\nnew AsyncJob(${JSON.stringify(options)}).start()`
  const rows = ['a \\[job', 'the folders', "a job's `cwd`"]
  const command = commandOf(code, rows, { '/var/lib/backup': data, '/srv/shop': cwd })
  execFileSync('sh', ['-c', `cd ${quote(folder.at(from))} && ${command}`])
  await ended(folder.job(options))
  expect(folder.read('data/out')).toBe(`${folder.at(expected)}\n`)
})
