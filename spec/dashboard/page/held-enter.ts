import type { Locator, Page } from 'playwright-core'
import { ACTIONS } from '../../../examples/dashboard/state'
import { startCluster } from '../../support/agents/cluster'
import { SerfAgent } from '../../support/agents/serf-agent'
import { API, dashboardOf, DB, filledForm, member } from '../dashboard'
import { built, open } from './browser'

/** The page asks a question or sends a request before the key's event is over, so this count is never late. */
const COUNT_ACTIONS = `
  window.actions = 0
  window.confirm = () => (actions++, false)
  const { fetch } = window
  window.fetch = (url, options) => (options.method === 'POST' && actions++, fetch(url, options))
  undefined`

/** Holds Enter on `target` while the key repeats three times. Returns how often the page has begun an action. */
async function holdEnter(page: Page, target: Locator, button: Locator): Promise<number> {
  await page.evaluate('actions = 0')
  await target.focus()
  // Playwright marks every `down` after the first as a repeat.
  for (let count = 0; count < 4; count++) {
    await page.keyboard.down('Enter')
    await button.and(page.getByRole('button', { disabled: false })).waitFor()
  }
  await page.keyboard.up('Enter')
  return page.evaluate<number>('actions')
}

it.concurrent('holding Enter submits a form once, and pressing it again submits it again', async () => {
  await using agent = await SerfAgent.start({ name: API })
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ACTIONS })
  await using page = await open(dashboard.url)
  await member(page, API).waitFor()
  await page.evaluate(COUNT_ACTIONS)
  for (const [form, fields] of [
    ['Event', { Event: 'deploy' }],
    ['Query', { Query: 'uptime', Seconds: '1' }],
    ['Join', { 'Gossip addresses': agent.gossip }],
    ['Leave', {}],
  ] as const) {
    const button = await filledForm(page, form, fields)
    const first = page.getByRole('form').locator('input, button').first()
    const counts: number[] = []
    for (const target of [first, first, button, button]) counts.push(await holdEnter(page, target, button))
    expect({ form, counts }).toEqual({ form, counts: [1, 1, 1, 1] })
  }
})

it.concurrent("holding Enter on a member's button asks once", async () => {
  const agents = await startCluster({ name: API }, { name: DB })
  await using agent = agents[0]
  if (!agent) throw new Error('no agents')
  await agents[1]?.stop()
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ACTIONS })
  await using page = await open(dashboard.url)
  await member(page, DB, 'failed').click()
  await page.evaluate(COUNT_ACTIONS)
  const prune = page.getByRole('button', { name: 'Prune' })
  expect(await holdEnter(page, prune, prune)).toBe(1)
})
