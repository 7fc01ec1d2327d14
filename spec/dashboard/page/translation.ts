import { TestAgent } from 'serfx/testing'
import { CLUSTER, dashboardOf, DB, member } from '../dashboard'
import { built, open } from './browser'

// Chrome's translator needs the internet. This stand-in also replaces each text node that may be translated.
const TRANSLATE = `
  for (const element of document.body.querySelectorAll('*'))
    for (const node of [...element.childNodes])
      if (element.translate && node instanceof Text && node.data.trim() !== '')
        node.replaceWith(Object.assign(document.createElement('font'), { textContent: node.data }))`

it.concurrent('tells browsers not to translate it, so a failed member does not stay "alive"', async () => {
  await using agent = await TestAgent.start(CLUSTER)
  await using dashboard = await dashboardOf(agent, { page: built() })
  await using page = await open(dashboard.url)
  await member(page, DB).waitFor()
  await page.evaluate(TRANSLATE)
  agent.fail(DB)
  expect(await member(page, DB, 'failed').locator('.status').innerText()).toMatch(/^failed/)
  // With this tag, Chrome does not even offer a translation.
  expect(await page.locator('meta[name=google][content=notranslate]').count()).toBe(1)
})
