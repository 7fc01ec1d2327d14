import type { Dialog, Page, Route } from 'playwright-core'
import { TestAgent } from 'serfx/testing'
import { ACTIONS } from '../../../examples/dashboard/state'
import { SerfAgent } from '../../support/agents/serf-agent'
import { until } from '../../support/time/until'
import { API, CLUSTER, dashboardOf, DB, event, filledForm, member, names, WEB_1 } from '../dashboard'
import { built, open } from './browser'

/** Waits for what the page says about the last action, after its time. */
const outcome = (page: Page, text: string) =>
  page
    .getByRole('status')
    .filter({ hasText: text })
    .filter({ has: page.locator('time', { hasText: /\d\d:\d\d:\d\d/ }) })
    .waitFor()

/** Confirms all questions, each after `meanwhile`. Returns the list of these questions. */
function confirmAll(page: Page, meanwhile?: (dialog: Dialog) => Promise<unknown> | undefined): string[] {
  const questions: string[] = []
  page.on('dialog', async (dialog) => {
    questions.push(dialog.message())
    await meanwhile?.(dialog)
    await dialog.accept()
  })
  return questions
}

it.concurrent('Leave ends only the agent that the page has named', async () => {
  await using first = await SerfAgent.start({ name: API })
  await using second = await SerfAgent.start({ name: WEB_1 })
  await using third = await SerfAgent.start({ name: DB })
  await using dashboard = await dashboardOf([first, second, third], { page: built(), allow: ['leave'] })
  await using page = await open(dashboard.url)
  const failover = async (from: SerfAgent, to: SerfAgent) => {
    await from.stop()
    await until('the next agent', () => dashboard.cluster.state.health?.name === to.name, 60_000)
  }
  const questions = confirmAll(page, (dialog) =>
    dialog.message().includes(WEB_1) ? failover(second, third) : undefined,
  )
  const leave = (name: string) => page.getByRole('button', { name: `Make ${name} leave` })

  // The dashboard switches while the page is paused.
  await leave(API).waitFor()
  await page.getByRole('button', { name: 'Pause' }).click()
  await failover(first, second)
  // The page sends a request only after it has handled the last response.
  for (let count = 0; count < 2; count++) await page.waitForRequest('**/state?*')
  await leave(API).click()
  await outcome(page, `Making ${API} leave failed. The dashboard now uses ${WEB_1}, so nothing was sent.`)
  // It switches while the question is open.
  await page.getByRole('button', { name: 'Resume' }).click()
  await leave(WEB_1).click()
  await outcome(page, `Making ${WEB_1} leave failed. The dashboard now uses ${DB}`)
  expect(second.log + third.log).not.toContain('leave')

  const exited = third.exited()
  await leave(DB).click()
  await outcome(page, `${DB} has left the cluster.`)
  await exited
  expect(questions).toEqual(
    [API, WEB_1, DB].map((name) => `Make ${name} leave the cluster? Its process then ends.`),
  )
})

it.concurrent('a tag means its exact value, and the button says how many nodes it asks', async () => {
  const web = { role: 'web', rack: 'r1', build: '1.4+(a), b' }
  const webhook = { role: 'webhook', rack: 'r10', build: '1x44a, b' }
  await using agent = await SerfAgent.start({ name: WEB_1, tags: web })
  await using other = await SerfAgent.start({ name: 'prod-eu-west-1-webhook-0001', tags: webhook })
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ['query', 'join'] })
  await using page = await open(dashboard.url)
  const questions = confirmAll(page)
  await member(page, WEB_1).waitFor()
  await (await filledForm(page, 'Join', { 'Gossip addresses': other.gossip })).click()
  await outcome(page, `Joined ${other.gossip}.`)
  expect(questions).toEqual([`Join ${other.gossip}? The two clusters become one.`])
  await member(page, other.name).waitFor()

  const ask = await filledForm(page, 'Query', { Query: 'version' })
  const tags = page.getByRole('form').getByLabel('Tags')
  expect([await ask.innerText(), await tags.getAttribute('placeholder')]).toEqual(['Ask 2 nodes', 'all'])
  for (const [index, text] of ['role=web', ' rack = r1, ', 'build=1.4+(a), b role=web'].entries()) {
    await tags.fill(text)
    expect(await ask.innerText()).toBe('Ask 1 node')
    await ask.click()
    await until('the query', () => dashboard.cluster.state.queries[index])
    expect(dashboard.cluster.state.queries[0]?.asked).toEqual([WEB_1])
  }
  for (const [text, note] of [
    ['role=we', 'No alive member matches'],
    ['canary', 'Write each tag as in role=web, not “canary”'],
    ['role=web role=webhook', 'only one value of role'],
  ] as const) {
    await tags.fill(text)
    await page.getByText(note).waitFor()
    expect(await ask.isDisabled()).toBe(true)
  }

  await page.getByLabel('Filter the members').fill('role=web')
  expect(await names(page)).toEqual([WEB_1])
  await page.getByLabel('Filter the members').fill('WEB')
  expect(await names(page)).toEqual([WEB_1, other.name])
})

it.concurrent('says that an action is under way, sends it once, and reports its failure in red', async () => {
  await using agent = await TestAgent.start({ ...CLUSTER, encryptKey: Buffer.alloc(32).toString('base64') })
  const sent: unknown[] = []
  agent.requests$.subscribe(({ command, body }) => command === 'event' && sent.push(body))
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ACTIONS })
  await using page = await open(dashboard.url)
  await page.getByText(/· encrypted$/).waitFor()
  const send = await filledForm(page, 'Event', { Event: 'deploy' })
  expect((await page.getByLabel('Coalesce').boundingBox())?.width).toBeLessThan(20)
  await send.click()
  await outcome(page, 'Sent the event deploy.')
  // The second click of a double click, after the first has been carried out.
  await send.dispatchEvent('click', { detail: 2 })
  await event(page, 'deploy').waitFor()
  expect(sent).toHaveLength(1)

  agent.faults.next('event').silence()
  await filledForm(page, 'Event', { Event: 'restart' })
  // The server only waits 10 s for the agent, so it gets the request after the page has been checked.
  const requests: Route[] = []
  await page.route('**/event', (route) => void requests.push(route), { times: 1 })
  await send.dblclick()
  await outcome(page, 'Sending the event restart…')
  expect(await send.isDisabled()).toBe(true)
  await (await until('the request', () => requests[0])).continue()
  await until('the agent has it', () => sent.length === 2)
  agent.disconnect('rst')
  await outcome(page, 'Sending the event restart failed. The agent did not confirm it, but may have done it.')
  const colour = await page.evaluate<string>(
    'getComputedStyle(document.querySelector("#actions .outcome")).color',
  )
  const [red = 0, green = 0, blue = 0] = colour.match(/\d+/g)?.map(Number) ?? []
  expect(red).toBeGreaterThan(2 * (green + blue))

  await event(page, 'may be missing').waitFor()
  await (await filledForm(page, 'Event', { Payload: 'x'.repeat(600) })).click()
  await outcome(page, 'failed. It is too large: the limit is 512 bytes, including what Serf adds.')
  confirmAll(page)
  await (await filledForm(page, 'Join', { 'Gossip addresses': '10.9.9.9' })).click()
  await outcome(page, 'Joining 10.9.9.9 failed. The agent answered “Failed to join 10.9.9.9: dial tcp')
  await filledForm(page, 'Query')
  expect(await page.locator('#actions .outcome').innerText()).toBe('')

  // A proxy answers in place of the server: with an error of its own, or with its login page.
  for (const [name, answer] of [
    ['down', { status: 503, json: { message: 'no upstream' } }],
    ['login', { status: 200, body: 'Please log in' }],
  ] as const) {
    await page.route('**/event', (route) => route.fulfill(answer), { times: 1 })
    await (await filledForm(page, 'Event', { Event: name })).click()
    await outcome(page, `Sending the event ${name} failed. The server of the dashboard did not confirm it`)
  }
})

it.concurrent('a focused field has one focus ring', async () => {
  await using agent = await TestAgent.start({ name: API })
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ['event'] })
  await using page = await open(dashboard.url)
  await filledForm(page, 'Event', { Event: 'deploy' })
  const withRing = `[...document.querySelectorAll('#actions *')]
    .filter((element) => getComputedStyle(element).outlineStyle !== 'none').map(({ innerText }) => innerText.trim())`
  for (const label of ['Payload', 'Coalesce']) {
    await page.keyboard.press('Tab')
    expect(await page.evaluate(withRing)).toEqual([label])
  }
})

it.concurrent('forces a member to leave and prunes it, unless it has come back meanwhile', async () => {
  await using agent = await TestAgent.start(CLUSTER)
  await using dashboard = await dashboardOf(agent, { page: built(), allow: ['force-leave'] })
  await using page = await open(dashboard.url)
  const questions = confirmAll(page, async () => {
    if (questions.length > 1) return
    agent.join({ name: DB })
    await until('it is back', () => dashboard.cluster.state.members.every(({ status }) => status === 'alive'))
  })
  agent.fail(DB)
  await member(page, DB, 'failed').click()
  await page.getByRole('button', { name: 'Prune' }).click()
  await outcome(page, `Pruning ${DB} failed. It is alive now, so nothing was sent.`)
  await member(page, DB).waitFor()

  agent.fail(DB)
  await page.getByRole('button', { name: 'Force leave' }).click()
  await member(page, DB, 'left').waitFor()
  await page.getByRole('button', { name: 'Prune' }).click()
  await outcome(page, `Pruned ${DB}.`)
  await page.locator('.member', { hasText: DB }).waitFor({ state: 'detached' })
  expect(questions.slice(1)).toEqual([
    expect.stringContaining(`Force ${DB} to leave?`),
    `Prune ${DB}? This removes it from every agent's member list.`,
  ])
})
