import type { Locator, Page } from 'playwright-core'
import { TestAgent } from 'serfx/testing'
import { fleet } from '../../../examples/dashboard/server/fleet'
import { API, connected, filledForm, member } from '../dashboard'
import { built, open } from './browser'

const CLUSTER = { name: API, members: fleet(120) }
const TOO_LARGE = { Event: 'deploy', Payload: 'x'.repeat(600) }

/** How far an element ends below the window's edge, or below the top of a phone's bar. */
const hiddenPixels = (selector: string) =>
  `document.querySelector('${selector}').getBoundingClientRect().bottom - innerHeight + document.querySelector('nav').offsetHeight`

const scrollY = (page: Page) => page.evaluate<number>('scrollY')

/** Focuses the button, and scrolls it to the lower edge. Playwright's `click` might also reveal the outcome. */
async function reach(page: Page, button: Locator): Promise<void> {
  await button.focus()
  await page.evaluate(`scrollBy(0, Math.ceil(${hiddenPixels('#actions form button')}))`)
}

it.concurrent.each([
  [1093, 510],
  [960, 475],
  [390, 664],
])('at %i×%i, a submit brings the first line of its error into view', async (width, height) => {
  await using agent = await TestAgent.start(CLUSTER)
  await using dashboard = await connected(agent, { page: built(), allow: ['query', 'event'] })
  await using page = await open(`${dashboard.url}?status=alive`, { width, height })
  await reach(page, await filledForm(page, 'Event', TOO_LARGE))
  const before = await scrollY(page)
  await page.keyboard.press('Enter')
  await page.locator('#actions .outcome', { hasText: 'too large' }).waitFor()
  expect(await page.evaluate(hiddenPixels('#actions .outcome time'))).toBeLessThanOrEqual(1)
  expect(await scrollY(page)).toBeGreaterThan(before)
})

it.concurrent.each([
  [1440, 790],
  [390, 664],
])('at %i×%i, a submit does not scroll if its outcome is already in view', async (width, height) => {
  await using agent = await TestAgent.start(CLUSTER)
  await using dashboard = await connected(agent, { page: built(), allow: ['query', 'event'] })
  await using page = await open(`${dashboard.url}?status=alive`, { width, height })
  await reach(page, await filledForm(page, 'Event', TOO_LARGE))
  await page.evaluate('scrollBy(0, 200)')
  const before = await scrollY(page)
  await page.keyboard.press('Enter')
  await page.locator('#actions .outcome', { hasText: 'too large' }).waitFor()
  expect(await page.evaluate(hiddenPixels('#actions .outcome'))).toBeLessThanOrEqual(0)
  expect(await scrollY(page)).toBe(before)
})

it.concurrent('neither a cancelled question nor a late outcome scrolls a low window', async () => {
  await using agent = await TestAgent.start(CLUSTER)
  await using dashboard = await connected(agent, { page: built(), allow: ['query', 'leave'] })
  await using page = await open(`${dashboard.url}?status=alive`, { width: 960, height: 475 })
  const button = await filledForm(page, 'Leave')
  const request = new Promise<() => Promise<void>>((resolve) => {
    void page.route('**/leave', (route) =>
      resolve(() => route.fulfill({ status: 502, json: { error: 'No.' } })),
    )
  })
  page.once('dialog', (question) => void question.accept())
  await button.click()
  const refuse = await request
  await page.evaluate('scrollTo(0, 0)')
  await refuse()
  await page.locator('#actions .outcome[data-state=error]').waitFor()
  expect(await scrollY(page)).toBe(0)

  await reach(page, button)
  const before = await scrollY(page)
  expect(await page.evaluate(hiddenPixels('#actions .outcome'))).toBeGreaterThan(1)
  const cancelled = page.waitForEvent('dialog').then((question) => question.dismiss())
  await page.keyboard.press('Enter')
  await cancelled
  expect(await scrollY(page)).toBe(before)
})

it.concurrent('the Tab key moves through the bar of a narrow window without scrolling', async () => {
  await using agent = await TestAgent.start(CLUSTER)
  await using dashboard = await connected(agent, { page: built() })
  await using page = await open(dashboard.url, { width: 390, height: 664 })
  await member(page, API).waitFor()
  await page.getByRole('link', { name: 'Members' }).focus()
  await page.keyboard.press('Tab')
  expect(await page.locator('nav :focus').innerText()).toBe('Events')
  expect(await scrollY(page)).toBe(0)
})
