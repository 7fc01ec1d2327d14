import type { Route } from 'playwright-core'
import { SerfAgent } from '../../support/agents/serf-agent'
import { until } from '../../support/time/until'
import { API, connected, filledForm, userEventsOf } from '../dashboard'
import { built, open } from './browser'

/** A browser takes the focus from a disabled button when it next draws the page. */
const TWO_FRAMES = 'new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))'

it.concurrent('each Enter on "Send event" sends one, except while the last is under way', async () => {
  await using agent = await SerfAgent.start({ name: API })
  await using dashboard = await connected(agent, { page: built(), allow: ['event'] })
  await using page = await open(dashboard.url)
  const requests: Route[] = []
  await page.route('**/event', (route) => void requests.push(route))
  const button = await filledForm(page, 'Event', { Event: 'deploy' })
  await button.focus()

  for (let count = 1; count <= 5; count++) {
    await page.keyboard.press('Enter')
    const request = await until(`request ${count}`, () => requests[count - 1])
    await page.evaluate(TWO_FRAMES)
    expect(await button.isDisabled()).toBe(true)
    await page.keyboard.press('Enter')
    await request.continue()
    await page.getByText('Sent the event deploy.').waitFor()
    await until(`event ${count}`, () => userEventsOf(dashboard) >= count)
    expect(requests).toHaveLength(count)
    expect(await page.locator(':focus').allInnerTexts()).toEqual(['Send event'])
  }
  expect(userEventsOf(dashboard)).toBe(5)
})
