import type { Locator } from 'playwright-core'
import { TestAgent } from 'serfx/testing'
import { CLUSTER, dashboardOf, member, WEB_1, WEB_2 } from '../dashboard'
import { built, open } from './browser'

// The specs are compiled without the types of the DOM.
declare function getComputedStyle(element: unknown): Record<string, string>

const styleOf = (locator: Locator, property: string) =>
  locator.evaluate((element, property) => getComputedStyle(element)[property], property)

it.concurrent.each(['light', 'dark'] as const)(
  'a %s contrast theme keeps the colours of the dots, and marks the chosen buttons',
  async (colorScheme) => {
    await using agent = await TestAgent.start(CLUSTER)
    await using dashboard = await dashboardOf(agent, { page: built(), allow: ['query', 'event'] })
    await using page = await open(`${dashboard.url}?type=user`)
    await page.emulateMedia({ forcedColors: 'active', colorScheme })
    await member(page, WEB_1).waitFor()
    agent.fail(WEB_2)
    await member(page, WEB_2, 'failed').waitFor()

    const dots = await page.locator(':is(.member, #events .kinds) i').all()
    const colours = await Promise.all(
      [page.locator('html'), ...dots].map((element) => styleOf(element, 'backgroundColor')),
    )
    // The background, two statuses and three kinds of events.
    expect(new Set(colours).size).toBe(6)

    await page.getByRole('button', { name: 'Failed 1' }).click()
    for (const group of ['Members by status', 'Types of events', 'Kinds of actions']) {
      const toolbar = page.getByRole('toolbar', { name: group })
      const line = (pressed: boolean) =>
        styleOf(toolbar.getByRole('button', { pressed }).first(), 'textDecorationLine')
      expect([group, await line(true), await line(false)]).toEqual([group, 'underline', 'none'])
    }
  },
)
