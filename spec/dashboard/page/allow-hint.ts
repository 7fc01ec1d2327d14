import { TestAgent } from 'serfx/testing'
import { SerfAgent } from '../../support/agents/serf-agent'
import { fromPage } from '../../support/hosts/manual'
import { API, DB, dashboardOf, member } from '../dashboard'
import { built, open } from './browser'

const HINT = 'To send queries and events, start the dashboard with --allow query,event.'

it.concurrent(
  'without actions, the page names --allow below the members, unless they fill the window',
  async () => {
    await using agent = await SerfAgent.start({ name: API })
    await using dashboard = await dashboardOf(agent, { page: built() })
    await using page = await open(dashboard.url)
    await member(page, API).waitFor()
    const hint = page.locator('#members + *')
    expect(await hint.allInnerTexts()).toEqual([HINT])
    await page.getByRole('button', { name: 'Expand Members' }).click()
    expect(await hint.isVisible()).toBe(false)
  },
)

it.concurrent('the option stays in one line in a narrow window', async () => {
  await using agent = await SerfAgent.start({ name: API })
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(dashboard.url)
  await page.getByText(HINT).waitFor()
  for (let width = 320; width <= 440; width += 10) {
    await page.setViewportSize({ width, height: 800 })
    const lines = await page.evaluate<number>(
      `document.querySelector('.allow-hint span').getClientRects().length`,
    )
    expect({ width, lines }).toEqual({ width, lines: 1 })
  }
})

it.concurrent(
  'with actions, the page does not name --allow, even before the server has answered',
  async () => {
    await using agent = await SerfAgent.start({ name: API })
    await using dashboard = await dashboardOf(agent, { page: built(), allow: ['event'] })
    await using page = await open(dashboard.url)
    await page.getByRole('button', { name: 'Send event' }).waitFor()
    expect(await page.getByText(HINT).count()).toBe(0)

    await page.route('**/state?*', (route) => route.fulfill({ status: 503, json: {} }))
    await page.reload()
    await page.getByText('does not answer (503)').waitFor()
    expect(await page.getByText(HINT).count()).toBe(0)
  },
)

it.concurrent.each([
  [[], 1],
  [['force-leave'], 0],
] as const)(
  'with the actions %j, a failed member names --allow force-leave %i times',
  async (allow, count) => {
    await using agent = await TestAgent.start({ name: API, members: [{ name: DB }] })
    await using dashboard = await dashboardOf(agent, { page: built(), allow })
    await using page = await open(dashboard.url)
    const hint = page.getByText('start the dashboard with --allow force-leave.')
    await member(page, DB).click()
    await page.locator('.member .more').waitFor()
    expect(await hint.count()).toBe(0)
    agent.fail(DB)
    await member(page, DB, 'failed').waitFor()
    expect(await hint.count()).toBe(count)
    expect(await page.getByRole('button', { name: 'Force leave' }).count()).toBe(1 - count)
  },
)

it.concurrent("the README's command for a login allows actions", () => {
  expect(fromPage('../examples/dashboard/README.md', /## Login .+?(serfx-dashboard .+?) ```/)).toContain(
    '--allow query,event',
  )
})
