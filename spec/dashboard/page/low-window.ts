import type { Page } from 'playwright-core'
import { TestAgent } from 'serfx/testing'
import { fleet } from '../../../examples/dashboard/server/fleet'
import { ACTIONS } from '../../../examples/dashboard/state'
import { freePort } from '../../support/agents/free-port'
import { SerfAgent } from '../../support/agents/serf-agent'
import { until } from '../../support/time/until'
import { API, connected, dashboardOf, event, filledForm, member } from '../dashboard'
import { built, open } from './browser'

const MEMBERS = fleet(120)

/** What a browser leaves of 1920×1080 at 150 and 200 %, of 1366×768 at 125 and 150 %, and of a phone on its side. */
const LOW_WINDOWS = [
  [1280, 590],
  [960, 475],
  [1093, 510],
  [910, 425],
  [844, 340],
] as const

const OVERFULL_PANELS = `[...document.querySelectorAll('section, .summary')].flatMap((panel) => {
  const bottom = (element) => element.getBoundingClientRect().bottom
  const beyond = Math.max(...[...panel.querySelectorAll(':scope > *, :scope > * > b')].map(bottom)) - bottom(panel)
  return beyond > 1 ? (panel.id || 'counts') + ': ' + Math.round(beyond) + ' px do not fit' : []
})`

const LISTS_BELOW_TWO_ROWS = `[...document.querySelectorAll('.list')]
  .filter(({ clientHeight, scrollHeight }) => clientHeight < Math.min(48, scrollHeight))
  .map(({ parentElement, clientHeight }) => parentElement.id + ': the list has ' + clientHeight + ' px')`

const FAULTS = `[...${OVERFULL_PANELS}, ...${LISTS_BELOW_TWO_ROWS}]`

const SCROLLS_BY = 'document.documentElement.scrollHeight - innerHeight'

async function faultsInLowWindows(page: Page, check = FAULTS): Promise<string[]> {
  const faults: string[] = []
  for (const [width, height] of LOW_WINDOWS) {
    await page.setViewportSize({ width, height })
    for (const fault of await page.evaluate<string[]>(check)) faults.push(`${width}×${height} ${fault}`)
  }
  return faults
}

async function fillLists(agent: TestAgent, page: Page): Promise<void> {
  await member(page, API).waitFor()
  for (let count = 0; count < 30; count++) {
    agent.userEvent('deploy', `v${count}`, { coalesce: false })
    agent.log(`agent: line ${count}`, 'warn')
  }
  await event(page, 'v29').waitFor()
  await page.locator('.line', { hasText: 'line 29' }).waitFor()
}

it.concurrent(
  'a low window cuts off no panel and keeps two rows of each list, also in an outage',
  async () => {
    await using agent = await TestAgent.start({ name: API, members: MEMBERS })
    await using otherSide = await TestAgent.start({ name: 'lb-1' })
    await using dashboard = await dashboardOf([agent, otherSide], { page: built(), allow: ACTIONS })
    await using page = await open(dashboard.url)
    await fillLists(agent, page)
    await page.getByText('The cluster is probably split').waitFor()
    expect(await faultsInLowWindows(page)).toEqual([])

    await page.setViewportSize({ width: 1280, height: 860 })
    const failed = MEMBERS.slice(-5).map(({ name }) => name)
    for (const name of failed) agent.fail(name)
    await page.getByRole('button', { name: 'Failed 5' }).click()
    await member(page, failed[0] ?? '', 'failed').click()
    page.once('dialog', (question) => void question.accept())
    await page.getByRole('button', { name: 'Force leave' }).click()
    await page.getByText(`Forced ${failed[0]} to leave`).waitFor()
    agent.onQuery('hostname', ({ node }) => node)
    await (await filledForm(page, 'Query', { Query: 'hostname', Seconds: '600' })).click()
    await page.locator('.query[open] .answer').nth(10).waitFor()
    expect(await faultsInLowWindows(page)).toEqual([])

    // Use the wheel, because Playwright can also scroll elements that a user cannot.
    await page.setViewportSize({ width: 960, height: 475 })
    await page.mouse.move(5, 5)
    await page.mouse.wheel(0, 2_000)
    const inWindow = `[...document.querySelectorAll('.list')].every((list) => list.getBoundingClientRect().bottom <= innerHeight)`
    await until('the ends of all lists are in the window', () => page.evaluate(inWindow))
  },
)

it.concurrent('a low window keeps two rows of responses below a form with long values', async () => {
  await using agent = await TestAgent.start({ name: API, members: MEMBERS })
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ['query'] })
  await using page = await open(dashboard.url)
  agent.onQuery('hostname', ({ node }) => node)
  const Nodes = MEMBERS.slice(0, 4)
    .map(({ name }) => name)
    .join(', ')
  const Payload = '--fully-qualified --with-addresses --without-loopback'
  await (await filledForm(page, 'Query', { Query: 'hostname', Seconds: '600', Payload, Nodes })).click()
  await page.getByText('4 of 4 responded').waitFor()
  expect(await faultsInLowWindows(page, LISTS_BELOW_TWO_ROWS)).toEqual([])

  await page.getByRole('form').getByRole('button').click()
  await page.locator('.query:first-of-type:not(:only-of-type)[open] > summary').click()
  await until('both queries are closed', async () => (await page.locator('.query[open]').count()) === 0)
  expect(await faultsInLowWindows(page, LISTS_BELOW_TWO_ROWS)).toEqual([])
})

// Not concurrent: all tabs share one window. If another spec shrinks it, the pointer can be outside, and Chromium then
// scrolls the page instead of the panel.
it('in a low window, the wheel reaches the end of a long error', async () => {
  await using agent = await SerfAgent.start({ name: API })
  await using dashboard = await connected(agent, { page: built(), allow: ['join'] })
  await using page = await open(dashboard.url, { width: 960, height: 475 })
  const addresses = Array(6)
    .fill(`127.0.0.1:${await freePort()}`)
    .join(' ')
  page.once('dialog', (question) => void question.accept())
  await (await filledForm(page, 'Join', { 'Gossip addresses': addresses })).click()
  await page.locator('#actions .outcome[data-state=error]').waitFor()
  await page.locator('#actions .head').hover()
  const bottom = (selector: string) => `document.querySelector('${selector}').getBoundingClientRect().bottom`
  await until('the end of the error is in view', async () => {
    await page.mouse.wheel(0, 100)
    return page.evaluate(`${bottom('#actions .outcome')} <= Math.min(${bottom('#actions')}, innerHeight) + 1`)
  })
})

it.concurrent('a window that is high enough does not scroll, and a filter moves no panel', async () => {
  await using agent = await TestAgent.start({ name: API, members: MEMBERS })
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ['query'] })
  await using page = await open(dashboard.url, { width: 1536, height: 730 })
  await fillLists(agent, page)
  agent.onQuery('hostname', ({ node }) => node)
  await (await filledForm(page, 'Query', { Query: 'hostname', Seconds: '600' })).click()
  await page.getByText('120 of 120 responded').waitFor()
  expect(await page.evaluate(FAULTS)).toEqual([])
  expect(await page.evaluate(SCROLLS_BY)).toBe(0)

  const places = async () =>
    Promise.all((await page.locator('section').all()).map((panel) => panel.boundingBox()))
  const before = await places()
  for (const label of ['Filter the members', 'Filter the events', 'Filter the log']) {
    await page.getByLabel(label).fill('nothing has this text')
    expect(await places()).toEqual(before)
  }
})
