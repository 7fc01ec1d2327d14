import { TestAgent } from 'serfx/testing'
import { until } from '../../support/time/until'
import { API, CLUSTER, dashboardOf, DB, event, filledForm, member, names } from '../dashboard'
import { loginProxyOf } from '../login-proxy'
import { built, open } from './browser'

// WebKit 2.50 allows 100 calls in 10 s. Here, only the last three are left, because a busy machine needs over a minute
// for 100 keys. The spec ends the period itself.
const LIMIT_LIKE_WEBKIT = `
  window.callsLeft = 3
  history.replaceState = (...args) => {
    if (callsLeft-- <= 0) throw new DOMException('more than 100 times per 10 seconds', 'SecurityError')
    History.prototype.replaceState.apply(history, args)
  }
  undefined`

it.concurrent(
  "filters work beyond Safari's limit of address changes, and the address catches up",
  async () => {
    await using agent = await TestAgent.start(CLUSTER)
    await using dashboard = await dashboardOf(agent, { page: built() })
    await using page = await open(dashboard.url)
    const filter = page.getByLabel('Filter the members')
    const search = () => new URL(page.url()).search
    await member(page, DB).waitFor()
    await page.evaluate(LIMIT_LIKE_WEBKIT)

    await filter.pressSequentially('xxxxx')
    await page.getByRole('button', { name: 'Clear filters' }).click()
    expect(await filter.inputValue()).toBe('')
    expect(await names(page)).toHaveLength(4)

    await filter.fill('postgres')
    const callsLeft = await page.evaluate<number>('callsLeft')
    await until('a retry has failed too', () => page.evaluate(`callsLeft < ${callsLeft}`))
    expect(search()).toBe('?members=xxx')
    await page.evaluate('callsLeft = 100')
    await until('the address has the last filter', () => search() === '?members=postgres')
  },
)

it.concurrent.each(['/', '/serf/'])('the page at %s works with a login in its address', async (path) => {
  await using agent = await TestAgent.start(CLUSTER)
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ['event'] })
  using proxy = await loginProxyOf(dashboard.url, path, 'wall:secret')
  expect((await fetch(`http://${proxy.host}${path}state`)).status).toBe(401)

  await using page = await open(`http://wall:secret@${proxy.host}${path}?members=api`)
  await page.locator('[data-word=Connected]').waitFor()
  await member(page, API).waitFor()
  expect(await names(page)).toEqual([API])
  await (await filledForm(page, 'Event', { Event: 'deploy' })).click()
  await page.getByText('Sent the event deploy.').waitFor()
  await event(page, 'deploy').waitFor()

  await page.getByLabel('Filter the members').fill('postgres')
  await page.reload()
  await member(page, DB).waitFor()
  expect(await names(page)).toEqual([DB])
})
