import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  type Browser,
  type BrowserContext,
  chromium,
  type LaunchOptions,
  type Locator,
  type Page,
} from 'playwright-core'
import { chromiumPath } from '../../examples/dashboard/chromium'
import {
  type Dashboard,
  type DashboardOptions,
  startDashboard,
} from '../../examples/dashboard/server/dashboard'
import { addressOf } from '../../examples/dashboard/server/options'
import { BUILD_SPEC_TIMEOUT, runToEnd } from '../support/run/run-to-end'
import { until } from '../support/time/until'

const EXAMPLE = join(__dirname, '../../examples/dashboard')

export const API = 'prod-eu-west-1-api-0001'
export const DB = 'prod-eu-west-1-postgres-0001'
export const WEB_1 = 'prod-eu-west-1-web-0001'
export const WEB_2 = 'prod-us-east-1-web-0002'

/** The options of a `TestAgent` with a small cluster. */
export const CLUSTER = {
  name: API,
  members: [
    { name: WEB_1, tags: { role: 'web', zone: 'eu-west-1a' } },
    { name: WEB_2, tags: { role: 'web', zone: 'us-east-1a' } },
    { name: DB, tags: { role: 'db' } },
  ],
}

interface Agent {
  host: string
  port: number
}

/** The dashboard of an agent, or of several of one cluster, on a free port. */
export async function dashboardOf(
  agent: Agent | readonly Agent[],
  options: Partial<DashboardOptions> = {},
): Promise<Dashboard & AsyncDisposable> {
  const agents = 'port' in agent ? [agent] : agent
  const dashboard = await startDashboard({
    agent: { addresses: agents.map(addressOf) },
    listen: { host: '127.0.0.1', port: 0 },
    allow: [],
    hosts: [],
    page: join(EXAMPLE, 'page'),
    ...options,
  })
  let closed: Promise<void> | undefined
  const close = () => (closed ??= dashboard.close())
  return { ...dashboard, close, [Symbol.asyncDispose]: close }
}

export const gapsOf = ({ cluster }: Dashboard) =>
  cluster.state.events.filter(({ type }) => type === 'gap').flatMap(({ names }) => names)

export const userEventsOf = ({ cluster }: Dashboard) => cluster.eventTotals.get('user') ?? 0

/** Waits for a member's `roundTrip`, which only arrives after the dashboard has opened its streams. */
export async function connected(...args: Parameters<typeof dashboardOf>) {
  const dashboard = await dashboardOf(...args)
  const { cluster } = dashboard
  const hasRoundTrip = () => cluster.state.members.some(({ roundTrip }) => roundTrip !== undefined)
  // That takes some 40 turns of the event loop, and concurrent specs make each of them longer.
  await until('the members', hasRoundTrip, 60_000)
  return dashboard
}

/** Builds the page and starts a browser for the specs of a file. */
export function withBrowser(options: LaunchOptions = {}): {
  context: () => BrowserContext
  /** The folder with the page. */
  page: () => string
  /** Disposing of the page throws if it had errors, or asked another server. */
  open: (url: string, viewport?: { width: number; height: number }) => Promise<Page & AsyncDisposable>
} {
  let folder: string
  let browser: Browser
  // The specs share it, because a page with a context of its own takes more than twice the processor time.
  let context: BrowserContext
  // The specs of a file run side by side, so some take nearly a minute even on an idle machine.
  jest.setTimeout(600_000)
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'serfx-dashboard-'))
    const { status, stderr } = runToEnd(process.execPath, [join(EXAMPLE, 'build.mjs'), folder])
    if (status !== 0) throw new Error(stderr)
    browser = await chromium.launch({
      executablePath: chromiumPath(),
      args: ['--disable-background-networking'],
      ...options,
    })
    context = await browser.newContext({ viewport: { width: 1280, height: 860 } })
    context.setDefaultTimeout(60_000)
  }, BUILD_SPEC_TIMEOUT)
  afterAll(async () => {
    await browser.close()
    rmSync(folder, { recursive: true })
  })
  return {
    context: () => context,
    page: () => join(folder, 'page'),
    open: async (url, viewport) => {
      const page = await context.newPage()
      if (viewport) await page.setViewportSize(viewport)
      const problems: string[] = []
      page.on('pageerror', ({ message }) => problems.push(message))
      page.on('request', (request) => {
        if (new URL(request.url()).origin !== new URL(url).origin) problems.push(request.url())
      })
      await page.goto(url)
      return Object.assign(page, {
        [Symbol.asyncDispose]: async () => {
          await page.close()
          expect(problems).toEqual([])
        },
      })
    },
  }
}

/** The row of a member with this status. */
export const member = (page: Page, name: string, status = 'alive') =>
  page.locator(`.member[data-status=${status}]`, { has: page.getByText(name, { exact: true }) })

/** The row of an event. */
export const event = (page: Page, text: string | RegExp) => page.locator('.event', { hasText: text })

/** The names of the members, from top to bottom. */
export const names = (page: Page) => page.locator('.member .node').allInnerTexts()

/** Opens the form of an action and fills it in. Returns its button. */
export async function filledForm(
  page: Page,
  action: string,
  fields: Record<string, string> = {},
): Promise<Locator> {
  await page.locator('#actions .head').getByRole('button', { name: action }).click()
  const form = page.getByRole('form', { name: action })
  for (const [label, text] of Object.entries(fields)) await form.getByLabel(label).fill(text)
  return form.getByRole('button')
}

export const post = (url: string, body: unknown, type = 'application/json') =>
  fetch(url, { method: 'POST', headers: { 'Content-Type': type }, body: JSON.stringify(body) })
