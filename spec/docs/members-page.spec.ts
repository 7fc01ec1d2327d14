import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { chromium } from 'playwright-core'
import { chromiumPath } from '../../examples/dashboard/chromium'
import { fromManual } from '../support/hosts/manual'

const SHOW = `<p></p><script>const show = (members) => document.querySelector('p').append(members[0].name + ';')</script>`

it("the manual's page of members connects again after a proxy has answered 502 and 504", async () => {
  await using browser = await chromium.launch({
    executablePath: chromiumPath(),
    args: ['--disable-background-networking'],
  })
  const statuses = [200, 502, 504, 200]
  let requests = 0
  const proxy = createServer(({ url }, response) => {
    if (url !== '/members') {
      response.writeHead(200, { 'content-type': 'text/html' }).end(SHOW + fromManual('members.html'))
      return
    }
    response.writeHead(statuses[requests++] ?? 500, { 'content-type': 'text/event-stream' })
    response.write(`data: [{ "name": "web-${requests}" }]\n\n`)
    if (requests < statuses.length) response.end()
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  try {
    const page = await browser.newPage()
    await page.goto(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}/`)
    await page.getByText('web-4').waitFor({ timeout: 120_000 })
    expect([await page.locator('p').innerText(), requests]).toEqual(['web-1;web-4;', 4])
  } finally {
    proxy.close().closeAllConnections()
  }
})
