// Takes the screenshots of docs/images, of the demo cluster: npm run screenshots --prefix examples/dashboard
// Debian's packages fonts-inter and fonts-jetbrains-mono make them look best, and pngquant makes them smaller.
import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { chromium } from 'playwright-core'
import { chromiumPath } from './chromium.ts'

const pathOf = (path) => fileURLToPath(new URL(path, import.meta.url))

const program = spawn(process.execPath, [pathOf('dist/serfx-dashboard.js'), '--demo', '--listen=127.0.0.1:0'])
process.on('exit', () => program.kill())
let url
for await (const line of createInterface(program.stdout)) if ((url = /http:\S+/.exec(line)?.[0])) break
console.log('In five and a half minutes, the chart is full and a second member has failed.')
await delay(330_000)
const browser = await chromium.launch({ executablePath: chromiumPath() })
const page = await browser.newPage()
await page.goto(url)
await page.locator('.member[data-status=failed]').nth(1).waitFor({ timeout: 180_000 })
await page.locator('input[name=name]').fill('version')
await page.locator('form button').click()
await page.getByText('no response').waitFor()
for (const [width, height] of [
  [1280, 860],
  [390, 844],
]) {
  for (const colorScheme of ['dark', 'light']) {
    await page.setViewportSize({ width, height })
    await page.emulateMedia({ colorScheme })
    await page.mouse.move(0, 0)
    await page.evaluate('scrollTo(0, 0)')
    await page.screenshot({ path: pathOf(`../../docs/images/dashboard-${width}-${colorScheme}.png`) })
  }
}
await browser.close()
process.exit()
