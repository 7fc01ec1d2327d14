import type { Page } from 'playwright-core'
import { TestAgent } from 'serfx/testing'
import { fleet } from '../../../examples/dashboard/server/fleet'
import { freePort } from '../../support/agents/free-port'
import { until } from '../../support/time/until'
import { API, CLUSTER, dashboardOf, DB, member, WEB_1 } from '../dashboard'
import { built, context, open } from './browser'

const RECORD_NOTIFICATIONS = `
  window.notifications = []
  window.tags = []
  window.Notification = class extends Notification {
    constructor(...args) {
      super(...args)
      notifications.push([this.title, this.body])
      tags.push(this.tag)
    }
  }
  undefined`

// Playwright keeps every tab visible, so this imitates a hidden one, which gets no animation frames.
const HIDE = `
  Object.defineProperties(document, { hidden: { value: true }, visibilityState: { value: 'hidden' } })
  window.requestAnimationFrame = () => 0
  document.dispatchEvent(new Event('visibilitychange'))`

/** Allows notifications. Returns a function that waits for the next one, and gives its title and body. */
async function allowNotifications(page: Page): Promise<() => Promise<unknown>> {
  await context().grantPermissions(['notifications'], { origin: page.url() })
  await member(page, DB).waitFor()
  await page.evaluate(RECORD_NOTIFICATIONS)
  return () => until('a notification', () => page.evaluate('notifications.shift()'), 60_000)
}

it.concurrent.each<[string, (page: Page) => Promise<unknown>, string]>([
  ['a visible page', () => Promise.resolve(), API],
  ['a paused page', (page) => page.getByRole('button', { name: 'Pause' }).click(), `Paused · ${API}`],
  ['a hidden tab', (page) => page.evaluate(HIDE), API],
])('a notification from %s has the new state as its body', async (_, prepare, title) => {
  await using agent = await TestAgent.start({ ...CLUSTER, port: await freePort() })
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(dashboard.url)
  const next = await allowNotifications(page)
  await prepare(page)

  agent.fail(WEB_1)
  expect(await next()).toEqual([`${WEB_1} failed`, `1 failed · ${API}`])
  agent.join({ name: WEB_1 })
  expect(await next()).toEqual([`${WEB_1} alive again`, API])
  await agent.stop()
  expect(await next()).toEqual(['Disconnected from the cluster', `Disconnected, retrying · ${API}`])
  await agent.restart()
  expect(await next()).toEqual(['Connected to the cluster again', API])
  expect(await page.title()).toBe(title)
})

it.concurrent(
  'one notification says that a member is back, although the agent has forgotten it',
  async () => {
    await using agent = await TestAgent.start(CLUSTER)
    await using dashboard = await dashboardOf(agent, { page: built() })
    await using page = await open(dashboard.url)
    await allowNotifications(page)
    for (const [change, name, status] of [
      [() => agent.fail(WEB_1), WEB_1, 'failed'],
      [() => agent.restart(), WEB_1, 'unknown'],
      [() => agent.join({ name: WEB_1 }), WEB_1, 'alive'],
      [() => agent.fail(DB), DB, 'failed'],
    ] as const) {
      await change()
      await member(page, name, status).waitFor()
    }
    const titles = await page.evaluate<string[]>('notifications.map(([title]) => title)')
    expect(titles.filter((title) => !title.includes('the cluster'))).toEqual([
      `${WEB_1} failed`,
      `${WEB_1} alive again`,
      `${DB} failed`,
    ])
  },
)

it.concurrent('a notification does not call the dashboard lost once its server is back', async () => {
  await using agent = await TestAgent.start(CLUSTER)
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(dashboard.url)
  const next = await allowNotifications(page)
  await page.route('**/state?*', (route) => route.fulfill({ status: 503, json: {} }))
  await page.getByText('Dashboard lost, retrying').waitFor()

  agent.fail(WEB_1)
  await until('the server knows', () =>
    dashboard.cluster.state.members.some(({ status }) => status === 'failed'),
  )
  await page.unroute('**/state?*')
  expect(await next()).toEqual([`${WEB_1} failed`, `1 failed · ${API}`])
})

// By the Notifications standard, a notification with the tag of an earlier one replaces it without an alert.
it.concurrent('a change that happens again gets a new tag, which is the same in two tabs', async () => {
  await using agent = await TestAgent.start({ ...CLUSTER, port: await freePort() })
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using first = await open(dashboard.url)
  await using second = await open(dashboard.url)
  const tabs = [await allowNotifications(first), await allowNotifications(second)]
  const changes = [
    [() => agent.fail(WEB_1), `${WEB_1} failed`],
    [() => agent.join({ name: WEB_1 }), `${WEB_1} alive again`],
    [() => agent.stop(), 'Disconnected from the cluster'],
    [() => agent.restart(), 'Connected to the cluster again'],
  ] as const
  for (const [change, title] of [...changes, ...changes]) {
    await change()
    for (const next of tabs) expect(await next()).toEqual([title, expect.any(String)])
  }

  const tags = await first.evaluate<string[]>('tags')
  expect(new Set(tags).size).toBe(2 * changes.length)
  expect(await second.evaluate('tags')).toEqual(tags)
})

it.concurrent('two groups of failed members get different tags, although their text is equal', async () => {
  const members = fleet(8)
  await using agent = await TestAgent.start({ name: 'lb-1', members: [{ name: DB }, ...members] })
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(dashboard.url)
  const next = await allowNotifications(page)
  for (const group of [members.slice(0, 4), members.slice(4)]) {
    for (const { name } of group) agent.fail(name)
    expect(await next()).toEqual(['4 members failed', expect.any(String)])
  }
  expect(new Set(await page.evaluate<string[]>('tags')).size).toBe(2)
})
