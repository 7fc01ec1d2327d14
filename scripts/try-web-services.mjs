// Runs the programs of docs/web-services.md with the newest versions of their frameworks. For each it opens the page of
// members, lets a member fail, and ends the service while the page is open. It takes some minutes, and needs npm.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { TestAgent } from 'serfx/testing'

/**
 * @typedef {object} Framework
 * @property {string[]} packages
 * @property {string} [type] The `type` of package.json.
 * @property {Record<string, string>} [files] The files that the manual leaves out.
 * @property {string[]} [build] The arguments of `node` that build the service.
 * @property {string[]} start The arguments of `node` that start it.
 */

const run = promisify(execFile)
const root = resolve(import.meta.dirname, '..')
const work = mkdtempSync(join(tmpdir(), 'serfx-web-'))

const manual = readFileSync(join(root, 'docs/web-services.md'), 'utf8')
const programs = Array.from(
  manual.matchAll(/^```[jt]s no-run: (?:it needs )?(.+)\n([\s\S]*?)^```$/gm),
  ([, framework, code = '']) => ({ framework, code, file: /^\/\/ (\S+)\n/.exec(code)?.[1] ?? 'main.js' }),
)

const NEST_MAIN = `import 'reflect-metadata'
import { Module } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { SerfModule } from './serf.module.js'

@Module({ imports: [SerfModule] })
class App {}

const app = await NestFactory.create(App, { logger: ['error'] })
app.enableShutdownHooks()
await app.listen(Number(process.env.PORT), '127.0.0.1')
`
const NEST_FLAGS =
  '--module nodenext --target es2022 --strict --types node --experimentalDecorators --emitDecoratorMetadata'
const NEST = ['@nestjs/common', '@nestjs/core', '@nestjs/platform-express', 'reflect-metadata']
const NEXT_LAYOUT = `export default ({ children }: { children: React.ReactNode }) => <html><body>{children}</body></html>`

/** @type {Record<string, Framework>} */
const FRAMEWORKS = {
  express: { packages: ['express'], type: 'module', start: ['main.js'] },
  fastify: { packages: ['fastify'], type: 'module', start: ['main.js'] },
  '@nestjs/common': {
    packages: [...NEST, 'typescript@5'],
    type: 'module',
    files: { 'main.ts': NEST_MAIN },
    build: ['node_modules/typescript/bin/tsc', ...NEST_FLAGS.split(' '), 'main.ts'],
    start: ['main.js'],
  },
  next: {
    packages: ['next', 'react', 'react-dom', 'typescript@5', '@types/react'],
    files: { 'app/layout.tsx': NEXT_LAYOUT },
    build: ['node_modules/next/dist/bin/next', 'build'],
    start: ['node_modules/next/dist/bin/next', 'start', '--hostname', '127.0.0.1'],
  },
}

/**
 * Makes a project with the manual's programs for the framework, and returns its folder.
 * @param {string} name
 * @param {Framework} framework
 */
async function createProject(name, { packages, type, files = {}, build }) {
  const folder = join(work, name.replace('/', '-'))
  /** @type {Record<string, string>} */
  const all = { ...files, 'package.json': JSON.stringify({ private: true, type }) }
  for (const { framework, file, code } of programs)
    if (framework === name || file === 'serf.js') all[file] = code
  for (const [file, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true })
    writeFileSync(join(folder, file), text)
  }
  await run('npm', ['pack', '--ignore-scripts', '--pack-destination', folder], { cwd: root })
  const packed = readdirSync(folder).filter((file) => file.endsWith('.tgz'))
  const wanted = [...packed.map((file) => `./${file}`), 'rxjs@7', '@types/node', ...packages]
  await run('npm', ['install', '--silent', '--no-audit', '--no-fund', ...wanted], { cwd: folder })
  const env = { ...process.env, NEXT_TELEMETRY_DISABLED: '1' }
  if (build) await run(process.execPath, build, { cwd: folder, env })
  return folder
}

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = server.address()
  await promisify(server.close.bind(server))()
  return typeof address === 'object' ? address?.port : undefined
}

/**
 * Opens the page as soon as the service listens.
 * @param {string} url
 */
async function openPage(url) {
  for (let left = 200; ; left--) {
    try {
      return await fetch(url)
    } catch (error) {
      if (left === 0) throw error
      await pause(100)
    }
  }
}

/**
 * @param {string} name
 * @param {Framework} framework
 */
async function tryOut(name, framework) {
  const folder = await createProject(name, framework)
  const agent = await TestAgent.start({ name: 'web-1', members: [{ name: 'web-2' }] })
  const port = await freePort()
  const address = { PORT: String(port), SERF_RPC_ADDR: `${agent.host}:${agent.port}`, SERF_RPC_AUTH: '' }
  const service = spawn(process.execPath, framework.start, {
    cwd: folder,
    env: { ...process.env, ...address, HOST: '127.0.0.1', NEXT_MANUAL_SIG_HANDLE: 'true' },
    stdio: ['ignore', 'ignore', 'inherit'],
    signal: AbortSignal.timeout(60_000),
  })
  const ended = once(service, 'exit')
  const { body } = await openPage(`http://127.0.0.1:${port}/members`)
  let showedFailure = false
  try {
    for await (const bytes of body ?? []) {
      const text = Buffer.from(bytes).toString()
      if (text.includes('"alive"') && !showedFailure) agent.fail('web-2')
      if (!text.includes('"failed"')) continue
      showedFailure = true
      service.kill('SIGTERM')
    }
  } catch (error) {
    // Next.js cuts the connection when it stops.
    if (!showedFailure) throw error
  }
  await ended
  await agent.stop()
  if (!showedFailure) throw new Error(`${name}: the page ended before it showed the failure`)
  console.log(`ok      ${name}`)
}

try {
  for (const [name, framework] of Object.entries(FRAMEWORKS)) await tryOut(name, framework)
} finally {
  rmSync(work, { recursive: true, force: true })
}
