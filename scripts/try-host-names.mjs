// Type-checks and runs the rows of the first table in docs/host-names.md, with the newest libraries that run on this
// Node. Each request must come on a new connection, and must fail with ENOTFOUND once the member has removed its tag.
// The last piece of code in a row is the request. The pieces before it run once. The script needs npm.
// It does not try https, so it cannot tell whether a client would use HTTP/2.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { TestAgent } from 'serfx/testing'
import { remove } from './remove.mjs'

/**
 * What the page leaves out, for each row. `body` reads the whole response to `sent`, so that the connection is free for
 * the next request.
 * @type {Record<string, { imports: string, body: string }>}
 */
const CLIENTS = {
  '`http`': {
    imports: "import { text } from 'node:stream/consumers'",
    body: "text((await once(sent, 'response'))[0])",
  },
  ws: { imports: "import WebSocket from 'ws'", body: "String((await once(sent, 'message'))[0])" },
  axios: { imports: "import axios from 'axios'", body: '(await sent).data' },
  got: { imports: "import got from 'got'", body: '(await sent).body' },
  "Node's own `fetch`, for http only": { imports: "import dns from 'node:dns'", body: '(await sent).text()' },
  undici: { imports: "import { Agent, fetch } from 'undici'", body: '(await sent).text()' },
}
const LIBRARIES = ['ws', 'axios', 'got', 'undici', 'typescript']
const TSC = 'node_modules/typescript/bin/tsc --strict --module nodenext --target es2022 --types node'
const REQUESTS = 10

const run = promisify(execFile)
const root = resolve(import.meta.dirname, '..')
const manual = readFileSync(join(root, 'docs/host-names.md'), 'utf8')

const setUp = /^```js.*\n([\s\S]*?)^http\.get/m.exec(manual)?.[1] ?? assert.fail('the page has no program')
const table = /^\| ---.*\n((?:\|.*\n)+)/m.exec(manual)?.[1] ?? ''
const rows = new Map(
  Array.from(table.matchAll(/^\| (.+?) \| (.+) \|$/gm), ([, name = '', cell]) => [name, cell]),
)

// npm may need the user's proxy, so only the rows run without these variables.
const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^SERF_RPC_|proxy$/i.test(name)),
)
const work = mkdtempSync(join(tmpdir(), 'serfx-host-names-'))

async function install() {
  writeFileSync(join(work, 'package.json'), JSON.stringify({ private: true, type: 'module' }))
  await run('npm', ['pack', '--ignore-scripts', '--pack-destination', work], { cwd: root })
  const packed = readdirSync(work).filter((file) => file.endsWith('.tgz'))
  const types = ['@types/ws', `@types/node@<=${parseInt(process.versions.node)}`]
  // Without a version, npm prefers the newest one whose `engines` allow this Node (npm-pick-manifest).
  const wanted = [...packed.map((file) => `./${file}`), 'rxjs@7', ...types, ...LIBRARIES]
  await run('npm', ['install', '--no-audit', '--no-fund', ...wanted], { cwd: work })
  const versions = LIBRARIES.map((name) => {
    const { version } = JSON.parse(readFileSync(join(work, 'node_modules', name, 'package.json'), 'utf8'))
    return `${name} ${version}`
  })
  console.log(`Node ${process.versions.node}, ${versions.join(', ')}`)
}

/** Starts a service that answers each request and each WebSocket with the number of its connection. */
async function startService() {
  /** @type {import('node:net').Socket[]} */
  const sockets = []
  /** @param {import('node:http').IncomingMessage} request */
  const answer = (request) => `connection ${sockets.indexOf(request.socket)}`
  const server = createServer((request, response) => response.end(answer(request)))
  server.on('connection', (socket) => sockets.push(socket))
  const { WebSocketServer } = createRequire(join(work, 'package.json'))('ws')
  /** @type {import('node:events').EventEmitter} */
  const webSockets = new WebSocketServer({ server })
  webSockets.on('connection', (socket, request) => socket.send(answer(request), () => socket.close()))
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  return /** @type {import('node:net').AddressInfo} */ (server.address()).port
}

/**
 * Returns the page's program with the request of this row. It prints the answers or error codes that it got before and
 * after it removed the tag.
 * @param {string} name
 * @param {number} port
 */
function programFor(name, port) {
  const { imports, body } = CLIENTS[name] ?? assert.fail('add this row to CLIENTS in the script')
  const pieces = Array.from(rows.get(name)?.matchAll(/`(.+?)`/g) ?? [], ([, code]) => code)
  const request = pieces.pop() ?? assert.fail('the page has no code for it')
  assert.doesNotMatch(
    request,
    /Agent\(/,
    'create the agent before the request, so that all requests share it',
  )
  return `import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { firstValueFrom } from 'rxjs'
${imports}
${setUp.replace(/(?<=\.serf:)\d+/, String(port))}
${pieces.join('\n')}

async function send(): Promise<string> {
  const sent = ${request}
  return ${body}
}
const outcome = () => send().catch((error) => error.cause?.code ?? error.code ?? String(error))

const before: string[] = []
while (before.length < ${REQUESTS}) before.push(await outcome())
// An agent with maxSockets only reuses a connection for requests that have had to wait.
before.push(...(await Promise.all(before.map(outcome))))
await firstValueFrom(createClient().tags({}, ['role']))
while (await promisify(lookup)(new URL(url).hostname).catch(() => false)) await pause(20)
console.log(JSON.stringify({ before, after: await outcome() }))
`
}

/** Compiles the program, and returns its problems. tsc writes row.js even if it finds any. */
const compile = () =>
  run(process.execPath, [...TSC.split(' '), 'row.ts'], { cwd: work }).then(
    () => [],
    (error) => [String(error.stdout || error).trim()],
  )

/** Runs the compiled program, and returns its problems. */
async function tryOut() {
  const agent = await TestAgent.start({ tags: { role: 'api' } })
  try {
    const options = {
      cwd: work,
      env: { ...env, SERF_RPC_ADDR: `${agent.host}:${agent.port}` },
      timeout: 60_000,
    }
    /** @type {{ before: string[], after: string }} */
    const { before, after } = JSON.parse((await run(process.execPath, ['row.js'], options)).stdout)
    const failure = before.find((outcome) => !outcome.startsWith('connection '))
    if (failure !== undefined) return [`a request failed with ${failure}`]
    const problems = []
    const reused = before.length - new Set(before).size
    if (reused > 0) problems.push(`${reused} of ${before.length} requests reused a connection`)
    if (after !== 'ENOTFOUND') problems.push(`without the tag, a request got "${after}" instead of ENOTFOUND`)
    return problems
  } finally {
    await agent.stop()
  }
}

try {
  await install()
  const port = await startService()
  for (const name of new Set([...rows.keys(), ...Object.keys(CLIENTS)])) {
    const problems = []
    try {
      writeFileSync(join(work, 'row.ts'), programFor(name, port))
      problems.push(...(await compile()))
      problems.push(...(await tryOut()))
    } catch (error) {
      problems.push(String(error))
    }
    console.log([`${problems.length > 0 ? 'FAILED' : 'ok    '}  ${name}`, ...problems].join('\n        '))
    if (problems.length > 0) process.exitCode = 1
  }
} finally {
  remove(work)
}
