import { TestAgent } from 'serfx/testing'
import { API, CLUSTER, dashboardOf, member } from '../dashboard'
import { built, open } from './browser'

/** The panels in which the filter's text, or the button that clears it, reaches beyond the right edge. */
const TOO_NARROW = `[...document.querySelectorAll('.filters :is(b, button)')]
  .filter((part) => part.getBoundingClientRect().right > part.closest('section').getBoundingClientRect().right)
  .map((part) => part.closest('section').id)`

it.concurrent.each([
  [1280, 860],
  [960, 475],
  [390, 844],
])('at %i×%i, a long filter without spaces wraps, and stays in its panel', async (width, height) => {
  await using agent = await TestAgent.start(CLUSTER)
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(dashboard.url, { width, height })
  await member(page, API).waitFor()
  const checksum = '0123456789abcdef'.repeat(8)
  for (const label of ['Filter the members', 'Filter the events', 'Filter the log'])
    await page.getByLabel(label).fill(checksum)
  expect(await page.locator('.filters b').allInnerTexts()).toEqual([checksum, checksum, checksum])
  expect(await page.evaluate(TOO_NARROW)).toEqual([])
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width)
})
