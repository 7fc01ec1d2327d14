import type { Page } from 'playwright-core'
import { TestAgent } from 'serfx/testing'
import { API, dashboardOf, member } from '../dashboard'
import { built, open } from './browser'

const startCluster = () =>
  TestAgent.start({
    name: API,
    members: Array.from({ length: 60 }, (_, index) => ({ name: `web-${index + 1}` })),
  })

/** The name of the member whose row has the focus, or else the label or tag of the focused element. */
const focused = (page: Page) =>
  page.evaluate<string>(`document.activeElement.closest('.member')?.querySelector('.node').textContent
    ?? document.activeElement.ariaLabel ?? document.activeElement.tagName`)

async function goTo(page: Page, name: string): Promise<void> {
  await member(page, name).locator('summary').focus()
  expect(await focused(page)).toBe(name)
}

it.concurrent(
  'the focus stays on a member that fails and returns, and the arrow keys go on from it',
  async () => {
    await using agent = await startCluster()
    await using dashboard = await dashboardOf(agent, { page: built() })
    await using page = await open(dashboard.url)
    await goTo(page, 'web-5')

    agent.fail('web-5')
    await member(page, 'web-5', 'failed').waitFor()
    expect(await focused(page)).toBe('web-5')
    await page.keyboard.press('ArrowDown')
    expect(await focused(page)).toBe(API)
    await page.keyboard.press('ArrowUp')

    agent.join({ name: 'web-5' })
    await member(page, 'web-5').waitFor()
    expect(await focused(page)).toBe('web-5')
    await page.keyboard.press('ArrowDown')
    expect(await focused(page)).toBe('web-6')
  },
)

it.concurrent('nothing scrolls when the focused row moves out of view', async () => {
  await using agent = await startCluster()
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(dashboard.url)
  const place = async () => (await member(page, 'web-56').boundingBox())?.y ?? NaN
  await goTo(page, 'web-55')
  const before = await place()

  agent.fail('web-55')
  await member(page, 'web-55', 'failed').waitFor()
  expect(await focused(page)).toBe('web-55')
  // A neighbour may move by one row, depending on which row the browser keeps in place.
  expect(Math.abs((await place()) - before)).toBeLessThan(30)
})

it.concurrent('the focus goes to the list if its row is gone, and is never taken from a field', async () => {
  await using agent = await startCluster()
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(`${dashboard.url}?status=alive`)
  await goTo(page, 'web-5')

  agent.fail('web-5')
  await page.getByText('60 of 61 shown').waitFor()
  expect(await focused(page)).toMatch(/^List of members/)
  await page.keyboard.press('ArrowDown')
  expect(await focused(page)).toBe(API)

  await page.keyboard.press('/')
  agent.fail('web-6')
  await page.getByText('59 of 61 shown').waitFor()
  expect(await focused(page)).toMatch(/^Filter the members/)
})
