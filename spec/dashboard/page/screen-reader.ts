import { TestAgent } from 'serfx/testing'
import { freePort } from '../../support/agents/free-port'
import { until } from '../../support/time/until'
import { CLUSTER, dashboardOf, DB, member } from '../dashboard'
import { built, open } from './browser'

/** A screen reader announces the text of a live region when that text changes. */
const RECORD_ANNOUNCEMENTS = `
  window.announced = []
  for (const region of document.querySelectorAll('[aria-live]'))
    new MutationObserver(() => announced.push(region.textContent.trim()))
      .observe(region, { subtree: true, childList: true, characterData: true })`

it.concurrent("a screen reader announces each change of the header's state, and of a member", async () => {
  await using agent = await TestAgent.start({ ...CLUSTER, port: await freePort() })
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(dashboard.url)
  await member(page, DB).waitFor()
  await page.evaluate(RECORD_ANNOUNCEMENTS)
  const announced = () => page.evaluate<string[]>('announced.splice(0)')

  for (const [change, state] of [
    [() => page.keyboard.press('p'), 'Paused'],
    [() => page.keyboard.press('p'), 'Connected'],
    [() => page.route('**/state?*', (route) => route.abort()), 'Dashboard lost, retrying'],
    [() => page.unroute('**/state?*'), 'Connected'],
    [() => agent.stop(), 'Disconnected, retrying'],
    [() => agent.restart(), 'Connected'],
  ] as const) {
    await change()
    await page.locator(`[data-word="${state}"]`).waitFor()
    expect(await announced()).toContain(state)
  }

  // The header has a live region too, but news about members must not replace its state.
  agent.join({ name: 'web-9' })
  await member(page, 'web-9').waitFor()
  agent.fail('web-9')
  await until('the failure is announced', async () => (await announced()).includes('web-9 failed'), 60_000)
  expect(await page.locator('.connection').innerText()).toBe('Connected')
  // With the role `status`, Orca leaves the state out when it reads the page.
  expect(await page.locator('header').getByRole('status').count()).toBe(0)
})
