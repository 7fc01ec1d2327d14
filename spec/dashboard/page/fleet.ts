import type { Page } from 'playwright-core'
import { TestAgent } from 'serfx/testing'
import { fleet } from '../../../examples/dashboard/server/fleet'
import { API, dashboardOf, event, filledForm, member, names, post } from '../dashboard'
import { startSeparateAgent } from '../separate-agent'
import { built, open } from './browser'

const LAPTOP = { width: 1366, height: 650 }

const startFleet = (size: number) => TestAgent.start({ name: API, members: fleet(size) })

/** The texts of these elements that do not fit into their cell of the row. */
const cutTexts = (page: Page, selector: string) =>
  page.evaluate<string[]>(`[...document.querySelectorAll('${selector}')].filter((element) => {
    const cell = element.closest('summary > *')
    return cell.scrollWidth > cell.clientWidth || cell.getBoundingClientRect().right > innerWidth
  }).map(({ textContent }) => textContent)`)

it.concurrent(
  'never cuts names, types and times, sorts numbers by value, and puts IPv6 in brackets',
  async () => {
    const hosts = [2, 10, 100].map((number) => `ip-10-120-34-${number}.eu-west-1.compute.internal`)
    const [moved = ''] = hosts
    await using agent = await TestAgent.start({
      name: API,
      members: hosts.map((name) => ({ name, addr: 'fd88::1' })),
    })
    await using dashboard = await dashboardOf(agent, { page: built() })
    await using page = await open(dashboard.url)
    await member(page, API).waitFor()
    expect(await names(page)).toEqual([...hosts, API])
    dashboard.cluster.addEvents([{ at: Date.now() - 2 * 86_400_000, type: 'member-update', names: [API] }])
    agent.join({ name: moved, addr: 'fd88::2' })
    await event(page, 'address [fd88::1]:7946 → [fd88::2]:7946').waitFor()
    await event(page, API)
      .getByText(/^\w+ \d+ \d\d:\d\d:\d\d$/)
      .waitFor()
    for (const width of [1366, 1000, 390]) {
      await page.setViewportSize({ width, height: 650 })
      expect(await cutTexts(page, 'summary :is(.node, .type, time)')).toEqual([])
    }
    await page.getByLabel('Filter the members').fill('[fd88::2]:7946')
    await member(page, moved).click()
    await page.getByText('[fd88::2]:7946 · protocol').waitFor()
    expect(await names(page)).toEqual([moved])
  },
)

it.concurrent('groups equal answers, names the rare ones, and folds none', async () => {
  const [old, silent, failed] = ['0001', '0002', '0003'].map((number) => `prod-eu-west-1-web-${number}`)
  await using agent = await startFleet(200)
  agent.onQuery('version', ({ node }) => (node === silent ? undefined : node === old ? '1.3.9' : '1.4.0\n'))
  agent.onQuery('hostname', ({ node }) => (node === old ? 'usage: ERROR: disk full' : node))
  agent.fail(failed ?? '')
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ['query'] })
  await using page = await open(dashboard.url)
  const result = page.locator('.query[open]')
  const lines = async () =>
    (await result.locator('.answer').allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim())
  await (
    await filledForm(page, 'Query', {
      Query: 'version',
      Payload: '--short',
      Tags: 'role=web',
      Seconds: '600',
    })
  ).click()
  await result.getByText(/54 of 55 responded, \d+ s left/).waitFor()
  await result.getByText('version --short to role=web').waitFor()
  expect(await lines()).toEqual([
    `1 × pending ${silent}`,
    `1 × not alive ${failed}`,
    '53 × 1.4.0 show 53 nodes',
    `1 × 1.3.9 ${old}`,
  ])
  await result.getByRole('button', { name: 'show 53 nodes' }).click()
  expect(await result.locator('.node').count()).toBe(56)

  await (await filledForm(page, 'Query', { Nodes: `${silent}`, Seconds: '1' })).click()
  await result.getByText(`1 × received, no response ${silent}`).waitFor()
  await (await filledForm(page, 'Query', { Query: 'hostname', Nodes: '', Seconds: '600' })).click()
  await result.getByText('55 of 55 responded').waitFor()
  expect(await lines()).toHaveLength(56)
  // The browser's own search finds the last answer.
  expect((await lines()).at(-1)).toContain('disk full')
  expect(await page.evaluate('find("disk full", false, false, true)')).toBe(true)

  // The form does not send such a query, but the last of its nodes can fail just before it arrives.
  await post(`${dashboard.url}query`, { name: 'version', payload: '', filterNodes: [failed], timeout: 1_000 })
  await page.locator('.query').getByText('No alive member matches').waitFor()
})

it.concurrent('a query opens only in the tab that has sent it, and can be closed', async () => {
  await using agent = await startFleet(40)
  agent.onQuery('hostname', ({ node }) => node)
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ['query', 'event'] })
  await using mine = await open(dashboard.url, LAPTOP)
  await using theirs = await open(dashboard.url, LAPTOP)
  const ask = async (page: Page, Payload: string) => {
    await (await filledForm(page, 'Query', { Query: 'hostname', Payload })).click()
    await page.locator('.query[open]', { hasText: Payload }).getByText('40 of 40 responded').waitFor()
  }
  const opened = (page: Page) => page.locator('.query[open] summary .payload').allInnerTexts()
  const height = async (page: Page) => (await page.locator('#members').boundingBox())?.height ?? NaN
  await member(theirs, API).waitFor()
  const fullHeight = await height(theirs)

  for (const payload of ['first', 'second', 'third', 'fourth', 'fifth']) await ask(mine, payload)
  await theirs.locator('.query').nth(4).waitFor()
  expect([await opened(mine), await opened(theirs)]).toEqual([['fifth'], []])
  expect(fullHeight - (await height(theirs))).toBeLessThan(70)
  await ask(theirs, 'sixth')
  await mine.locator('.query').nth(5).waitFor()
  expect([await opened(mine), await opened(theirs)]).toEqual([['fifth'], ['sixth']])

  const heightWhileOpen = await height(mine)
  await mine.locator('.query[open] summary').getByText('hide').click()
  await mine.locator('.answer').first().waitFor({ state: 'detached' })
  for (const action of ['Event', 'Query']) await filledForm(mine, action)
  expect(await opened(mine)).toEqual([])
  expect(await height(mine)).toBeGreaterThan(heightWhileOpen)
})

it.concurrent('members that have left are counted only when they are chosen', async () => {
  const members = fleet(24).map((member, index) =>
    index < 12
      ? { ...member, tags: { ...member.tags, version: '1.5.0' } }
      : { ...member, status: 'left' as const },
  )
  await using agent = await TestAgent.start({ name: API, tags: members[0]?.tags, members })
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(dashboard.url)
  const versions = () => page.locator('.tag-counts [data-value^="version="]').allInnerTexts()
  await member(page, API).waitFor()
  expect(await versions()).toEqual(['1.5.0 12'])
  await page.getByRole('button', { name: 'Left 12' }).click()
  expect(await versions()).toEqual(['1.4.0 12'])
  for (const { name, tags } of members.slice(0, 12)) if (tags.zone === 'eu-west-1b') agent.fail(name)
  await page.getByText('of 12, all in zone eu-west-1b').waitFor()
})

it.concurrent('a link scrolls to its member, and a filter or a new order scrolls to the top', async () => {
  await using agent = await startFleet(300)
  const last = 'prod-us-east-1-worker-0013'
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(`${dashboard.url}?open=${last}`, LAPTOP)
  const scrolled = (panel: string) => `document.querySelector('#${panel} .list').scrollTop`
  await member(page, last).getByText('protocol').waitFor()
  expect((await names(page)).indexOf(last)).toBeGreaterThan(200)
  expect((await member(page, last).boundingBox())?.y).toBeLessThan(LAPTOP.height)

  for (let count = 0; count < 50; count++) agent.userEvent('deploy', String(count), { coalesce: false })
  for (let count = 0; count < 50; count++) agent.log(`agent: deploy ${count}`, 'warn')
  await event(page, 'deploy').nth(49).waitFor()
  await page.locator('.line', { hasText: 'deploy 49' }).waitFor()
  // The updates of the page have not moved the list.
  expect(await page.evaluate(scrolled('members'))).toBeGreaterThan(0)
  for (const [panel, change] of [
    ['members', () => page.getByLabel('Filter the members').fill('prod')],
    ['members', () => page.locator('[data-value="zone=us-east-1a"]').click()],
    ['members', () => page.getByRole('button', { name: 'Alive' }).click()],
    ['members', () => page.getByRole('button', { name: 'Name' }).click()],
    ['events', () => page.getByLabel('Filter the events').fill('deploy')],
    ['log', () => page.getByLabel('Lowest level of the log').selectOption('warn')],
  ] as const) {
    expect(await page.evaluate(`${scrolled(panel)} = 300, ${scrolled(panel)}`)).toBe(300)
    await change()
    expect(await page.evaluate(scrolled(panel))).toBe(0)
  }
})

// Not concurrent: on a busy machine, 2,000 members can block this process, and with it the agents of the other specs.
it('an outage among 2,000 members shows its size and its zone', async () => {
  const members = fleet(2_000)
  await using agent = await startSeparateAgent({ name: API, members })
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(dashboard.url, LAPTOP)
  await page.locator('.summary').getByText('2,000').waitFor()
  const inZone = members.filter(({ tags }) => tags.zone === 'eu-west-1b').map(({ name }) => name)
  agent.fail(...inZone.slice(0, 300))
  const failed = page.locator('.summary [data-value=failed]')
  await failed.getByText('of 2,000, all in zone eu-west-1b').waitFor()
  expect(await page.title()).toBe(`300 failed · ${API}`)
  await event(page, 'member-failed 300 members').click()
  await page.locator('.event .node').nth(299).waitFor()
  expect(await page.locator('.scale span').first().innerText()).toBe('400')
  expect(await (await fetch(`${dashboard.url}metrics`)).text()).toContain(
    'serf_events_total{type="member-failed"} 300\n',
  )

  const zones = page.locator('.tag-counts [data-value^="zone="]')
  expect(await zones.count()).toBe(4)
  await failed.click()
  expect(await zones.allInnerTexts()).toEqual(['eu-west-1b 300'])
  for (const tag of ['role=postgres', 'rack=r13']) await page.locator(`[data-value="${tag}"]`).click()
  await page.getByText('2 of 2,000 shown: failed, role=postgres, rack=r13').waitFor()
  agent.fail('prod-us-east-1-api-0001')
  await failed.getByText('of 2,000, 300 of them in zone eu-west-1b').waitFor()
})

it.concurrent('a panel can fill the window', async () => {
  await using agent = await startFleet(40)
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ['query'] })
  await using page = await open(dashboard.url, LAPTOP)
  const panels = () => page.locator('section:visible h2').allInnerTexts()
  const rowsInView = async () => {
    const [list, row] = [
      await page.locator('#members .list').boundingBox(),
      await member(page, API).boundingBox(),
    ]
    return (list?.height ?? 0) / (row?.height ?? Infinity)
  }
  await member(page, API).waitFor()
  expect(await rowsInView()).toBeGreaterThan(8)
  await page.getByLabel('Expand Members').click()
  expect(await panels()).toEqual(['Members'])
  expect(await rowsInView()).toBeGreaterThan(12)
  expect(page.url()).toContain('panel=members')
  await page.keyboard.press('l')
  expect(await panels()).toEqual(['Log'])
  expect((await page.locator('#log').boundingBox())?.width).toBeGreaterThan(1_300)
  await page.keyboard.press('Escape')
  expect(await panels()).toEqual(['Members', 'Actions', 'Events', 'Log'])

  await page.getByLabel('Expand Members').click()
  await page.getByLabel('Filter the members').fill('web')
  await page.keyboard.press('Escape')
  expect(await panels()).toHaveLength(4)
  expect(await page.getByLabel('Filter the members').inputValue()).toBe('web')
})
