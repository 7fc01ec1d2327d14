import type { Dialog, Page } from 'playwright-core'
import { TestAgent } from 'serfx/testing'
import type { Dashboard } from '../../examples/dashboard/server/dashboard'
import { until } from '../support/time/until'
import { API, dashboardOf, DB, member, withBrowser } from './dashboard'

// These specs have their own browser, because Back needs the cache that Playwright turns off. They run one at a time,
// because an open question halts all pages of the same process.
const { context, page: built, open } = withBrowser({ ignoreDefaultArgs: ['--disable-back-forward-cache'] })

const STATE = '**/state?*'

/** A false alarm only lasts until the next answer, so the page has to record it. */
const RECORD_ALARMS = `
  window.hasAlarmed = false
  window.requests = 0
  addEventListener('redraw', () => (hasAlarmed ||= document.title.includes('Dashboard lost')))
  const { fetch } = window
  window.fetch = (url, options) => {
    if (String(url).includes('state?')) requests++
    return fetch(url, options)
  }
  undefined`

/** Resolves at the next answer, but holds it back until `pagehide`. The request after it times out. */
const ANSWER_AT_PAGEHIDE = `new Promise((resolve) => {
  const { fetch } = window
  window.fetch = async (...args) => {
    const update = await (await fetch(...args)).json()
    resolve()
    await new Promise((resolve) => addEventListener('pagehide', resolve))
    window.fetch = (_url, { signal }) => {
      window.fetch = fetch
      return new Promise((_resolve, reject) => (signal.onabort = reject))
    }
    return { ok: true, json: () => update }
  }
})`

let agent: TestAgent
let dashboard: Dashboard
let page: Page & AsyncDisposable
/** When the server last answered the page. */
let answeredAt: number
const cleanUp: AsyncDisposable[] = []
beforeEach(async () => {
  agent = await TestAgent.start({ name: API, members: [{ name: DB, status: 'failed' }] })
  cleanUp.unshift(agent)
  const started = await dashboardOf(agent, { page: built(), allow: ['force-leave'] })
  cleanUp.unshift(started)
  dashboard = started
  const since = dashboard.cluster.since.bind(dashboard.cluster)
  jest.spyOn(dashboard.cluster, 'since').mockImplementation((version) => {
    answeredAt = Date.now()
    return since(version)
  })
  page = await open(`${dashboard.url}?open=${DB}`)
  cleanUp.unshift(page)
  await member(page, DB, 'failed').waitFor()
  await page.evaluate(RECORD_ALARMS)
})
afterEach(async () => {
  for (const part of cleanUp.splice(0)) await part[Symbol.asyncDispose]()
})

/** Clicks Force leave, and lets `answer` close the question. */
async function forceLeave(answer: (question: Dialog) => Promise<void>): Promise<void> {
  await Promise.all([
    page.waitForEvent('dialog').then(answer),
    page.getByRole('button', { name: 'Force leave' }).click(),
  ])
}

/** The page waits 5 s for an answer, and it begins each request as soon as it has the previous answer. */
const untilTimeoutIsOver = () => until('5 s without an answer', () => Date.now() > answeredAt + 5_000)

/** Whether the page has said "Dashboard lost" by the time it has handled two more requests. */
async function hasAlarmed(evaluate = (code: string): Promise<unknown> => page.evaluate(code)) {
  const requests = Number(await evaluate('requests'))
  await until('two more requests', () => evaluate(`requests >= ${requests + 2}`), 60_000)
  return evaluate('hasAlarmed')
}

/** Leaves the page's next requests without an answer, as a frozen server does. Resolves at the first one. */
const freezeFor = (times: number) =>
  new Promise<void>((resolve) => void page.route(STATE, () => resolve(), { times }))

describe('the page does not call its server lost', () => {
  it.each([
    ['accept', 'left'],
    ['dismiss', 'failed'],
  ] as const)('if you take more than 5 s to %s a question', async (answer, status) => {
    await forceLeave(async (question) => {
      await untilTimeoutIsOver()
      await question[answer]()
    })
    expect(await hasAlarmed()).toBe(false)
    await member(page, DB, status).waitFor()
  })

  // After Back, the last answer races with its timeout. Here that answer never comes, so the timeout always wins.
  it.each([
    ['before', () => freezeFor(1)],
    ['just after', () => page.evaluate(ANSWER_AT_PAGEHIDE)],
  ])('after Back, if its last request began %s you left', async (_when, prepare) => {
    // Playwright loses track of a page that Chromium restores from its cache.
    const session = await context().newCDPSession(page)
    const evaluate = async (expression: string): Promise<unknown> =>
      (await session.send('Runtime.evaluate', { expression })).result.value
    await prepare()
    await page.goto(`${dashboard.url}healthz`)
    await untilTimeoutIsOver()
    await evaluate('history.back()')
    await until('the same page is back', () => evaluate('"hasAlarmed" in window').catch(() => false))
    expect(await hasAlarmed(evaluate)).toBe(false)
  })
})

describe('the page still notices', () => {
  it('a server that is frozen when the page loads, at the first timeout', async () => {
    await page.route('**/state?since=0', () => undefined, { times: 1 })
    await page.reload()
    await page.evaluate(RECORD_ALARMS)
    expect(await hasAlarmed()).toBe(true)
  })

  it('a server that has stopped during a question', async () => {
    await forceLeave(async (question) => {
      await dashboard.close()
      await question.dismiss()
    })
    expect(await hasAlarmed()).toBe(true)
  })

  it('a server that has frozen during a question, at the second timeout', async () => {
    await freezeFor(2)
    await forceLeave((question) => question.dismiss())
    expect(await hasAlarmed()).toBe(true)
  })

  it('a server that freezes after a question, at the first timeout', async () => {
    await forceLeave((question) => question.dismiss())
    expect(await hasAlarmed()).toBe(false)
    await freezeFor(1)
    expect(await hasAlarmed()).toBe(true)
  })
})
