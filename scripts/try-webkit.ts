// Opens the dashboard's built page in WebKitGTK, which has Safari's engine. It checks that the lists are painted, live
// and grey, and that the time of a sort grows no faster than the number of rows.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { constants, tmpdir } from 'node:os'
import { join } from 'node:path'
import { decode } from 'fast-png'
import { TestAgent } from 'serfx/testing'
import which from 'which'
import { startDashboard } from '../examples/dashboard/server/dashboard'
import { fleet } from '../examples/dashboard/server/fleet'
import { freePort } from '../spec/support/agents/free-port'
import { until } from '../spec/support/time/until'

const FEW_ROWS = 150
const MANY_ROWS = 600
/** How many times longer a row may take in the long list than in the short one, to allow for a busy machine. */
const TOLERANCE = 2.5

const missing = ['Xvfb', 'WebKitWebDriver'].filter((program) => !which.sync(program, { nothrow: true }))
if (missing.length > 0) {
  console.error(`Not found: ${missing.join(', ')}. On Debian: sudo apt-get install xvfb webkit2gtk-driver`)
  process.exit(1)
}

const work = mkdtempSync(join(tmpdir(), 'serfx-webkit-'))
process.on('exit', () => rmSync(work, { recursive: true, force: true, maxRetries: 10 }))
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const)
  process.on(signal, () => process.exit(128 + constants.signals[signal]))

/** It is only printed after an error, because WebKit also warns in a good run. */
let stderr = ''

/** Starts a program in a process group of its own, so that its children end with this script too. */
function start(program: string, args: string[], variables: NodeJS.ProcessEnv = {}) {
  // Without `DBUS_SESSION_BUS_ADDRESS`, GLib may start a D-Bus daemon, which would keep running.
  const env = { PATH: process.env['PATH'], HOME: work, DBUS_SESSION_BUS_ADDRESS: 'disabled:', ...variables }
  const child = spawn(program, args, { env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text))
  child.on('exit', (status, signal) => fail(`${program} has ended with ${signal ?? `status ${status}`}`))
  process.prependListener('exit', () => {
    try {
      if (child.pid) process.kill(-child.pid)
    } catch {
      // The whole group has already ended.
    }
  })
  return child
}

/** Sends a command of the W3C's WebDriver protocol. */
type Browser = <T>(path: string, body?: object) => Promise<T>

async function startBrowser(): Promise<Browser> {
  const screen = start('Xvfb', ['-displayfd', '1', '-screen', '0', '1400x1000x24', '-nolisten', 'tcp'])
  const [display] = (await once(screen.stdout, 'data', { signal: AbortSignal.timeout(20_000) })) as [Buffer]
  const port = await freePort()
  start('WebKitWebDriver', ['--host=127.0.0.1', `--port=${port}`], {
    DISPLAY: `:${parseInt(String(display))}`,
  })
  const driver: Browser = async <T>(path: string, body?: object) => {
    const request = body && { method: 'POST', body: JSON.stringify(body) }
    const response = await fetch(`http://127.0.0.1:${port}/${path}`, {
      ...request,
      signal: AbortSignal.timeout(40_000),
    }).catch((error: unknown) => {
      throw new Error(`WebKitWebDriver has not answered ${path}: ${String(error)}`)
    })
    const { value } = (await response.json()) as { value: T }
    if (!response.ok) throw new Error(`WebKitWebDriver refused ${path}: ${JSON.stringify(value)}`)
    return value
  }
  await until('WebKitWebDriver answers', () => driver('status').catch(() => false))
  const { sessionId } = await driver<{ sessionId: string }>('session', { capabilities: {} })
  return (path, body) => driver(`session/${sessionId}/${path}`, body)
}

/** Runs a script in the page once the last change has been painted. */
const run = <T>(browser: Browser, script: string): Promise<T> =>
  browser('execute/sync', {
    script: `return new Promise((done) => requestAnimationFrame(() => setTimeout(done))).then(() => { ${script} })`,
    args: [],
  })

function report(isRight: boolean, text: string): void {
  console.log(`${isRight ? 'ok    ' : 'FAILED'}  ${text}`)
  if (!isRight) process.exitCode = 1
}

function fail(error: unknown): never {
  report(false, `${String(error)}\n${stderr}`.trim())
  process.exit()
}

/** Reads pixels, because a list that is not painted still has the right size. */
async function checkLists(browser: Browser, condition: string, expected: 'coloured' | 'grey'): Promise<void> {
  const word = `return document.querySelector('.connection').dataset.word`
  await until(`the page says ${condition}`, async () =>
    (await run<string>(browser, word)).startsWith(condition),
  )
  const boxes = `return ['members', 'events', 'log'].map((id) =>
    [id, document.querySelector('#' + id + ' .list').getBoundingClientRect().toJSON()])`
  const lists = await run<[string, Record<'left' | 'right' | 'top' | 'bottom', number>][]>(browser, boxes)
  const { data, width, channels } = decode(Buffer.from(await browser<string>('screenshot'), 'base64'))
  for (const [panel, { left, right, top, bottom }] of lists) {
    let [dark, coloured] = [0, 0]
    // The scrollbar is in the last 20 px.
    for (let x = Math.ceil(left); x < right - 20; x++) {
      for (let y = Math.ceil(top); y < bottom; y++) {
        const rgb = data.subarray((y * width + x) * channels).subarray(0, 3)
        if (Math.max(...rgb) < 128) dark++
        if (Math.max(...rgb) - Math.min(...rgb) > 60) coloured++
      }
    }
    // Text darkens 2 to 5 % of a list. A part that is missing from a screenshot is all black.
    const share = dark / ((right - left) * (bottom - top))
    const seen = share > 0.005 && share < 0.3 ? (coloured > 0 ? 'coloured' : 'grey') : 'blank'
    report(seen === expected, `${condition}: the list in #${panel} is ${seen}`)
  }
}

/** Returns the milliseconds of the fastest of three sorts, including the layout. */
async function timeSort(browser: Browser, url: string, rows: number): Promise<number> {
  await browser('url', { url })
  // A list gets more rows when it is scrolled to its end.
  const scroll = `document.querySelector('#members .list')?.scrollBy(0, 1e6); return document.querySelectorAll('.member').length`
  await until(`${rows} rows`, async () => (await run(browser, scroll)) === rows)
  const sort = `const last = document.querySelector('.member:last-of-type'), start = performance.now()
    document.querySelector('.columns .name').click()
    document.body.getBoundingClientRect()
    if (last !== document.querySelector('.member')) throw new Error('the click has not reversed the rows')
    return Math.round(performance.now() - start)`
  return Math.min(await run(browser, sort), await run(browser, sort), await run(browser, sort))
}

async function main(): Promise<void> {
  execFileSync(process.execPath, [join(__dirname, '../examples/dashboard/build.mjs'), work])
  const agent = await TestAgent.start({ name: 'lb-1', members: fleet(MANY_ROWS - 1) })
  const dashboard = await startDashboard({
    agent: { addresses: [`${agent.host}:${agent.port}`] },
    listen: { host: '127.0.0.1', port: 0 },
    allow: ['query'],
    hosts: [],
    page: join(work, 'page'),
  })
  const browser = await startBrowser()
  await browser('window/rect', { width: 1280, height: 900 })

  const url = `${dashboard.url}?theme=Light&sort=name`
  // The fleet is spread evenly over four zones.
  const few = await timeSort(browser, `${url}&tag=zone=eu-west-1a`, FEW_ROWS)
  const many = await timeSort(browser, url, MANY_ROWS)
  const times = `a sort takes ${few} ms with ${FEW_ROWS} rows, and ${many} ms with ${MANY_ROWS}`
  report(many / MANY_ROWS <= TOLERANCE * (few / FEW_ROWS), times)

  for (let count = 1; count <= 20; count++) {
    agent.userEvent('deploy', `v${count}`, { coalesce: false })
    agent.log(`agent: line ${count}`, 'warn')
  }
  const hasRows = `return ['v20', 'line 20'].every((text) => document.body.textContent.includes(text))`
  await until('the events and the log', () => run(browser, hasRows))
  await checkLists(browser, 'Connected', 'coloured')
  await run(browser, `document.querySelector('#pause').click()`)
  await checkLists(browser, 'Paused', 'grey')
  await run(browser, `document.querySelector('#pause').click()`)
  await agent.stop()
  await checkLists(browser, 'Disconnected', 'grey')
  await dashboard.close()
  await checkLists(browser, 'Dashboard lost', 'grey')
}

main().then(() => process.exit(), fail)
