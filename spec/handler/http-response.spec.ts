import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { runHandler } from 'serfx/testing'
import { fromPage } from '../support/hosts/manual'
import { scriptFolder } from '../support/run/packed'

const cwd = scriptFolder('handler')

const BODIES: [string, (response: ServerResponse) => unknown][] = [
  // Node reads about 64 KiB ahead, so a shorter page would end by itself.
  ['a long error page', (response) => response.end('x'.repeat(100_000))],
  ['a body without an end', (response) => response.write('x')],
]

describe.each([
  ['fetch', 'await fetch(url)', /`([^`]+)` after `fetch`/],
  ['node:http', "(await once(get(url), 'response'))[0]", /`([^`]+)` with `node:http`/],
])("with the manual's advice for %s,", (_, request, advice) => {
  it.each(BODIES)('a script exits after %s', async (_, send) => {
    await using server = createServer((_, response) => send(response.writeHead(500)))
    server.keepAliveTimeout = 0 // Otherwise the server would end the script's wait.
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const code = `import { once } from 'node:events'
      import { get } from 'node:http'
      import { events$, respond } from 'serfx/handler'
      const url = 'http://127.0.0.1:${(server.address() as AddressInfo).port}/'
      async function check() {
        const response = (globalThis.kept = ${request}) // Garbage collection would cancel it too.
        ${fromPage('handlers.md', advice)}
        return String(response.status ?? response.statusCode)
      }
      events$.pipe(respond(check)).subscribe()`
    writeFileSync(join(cwd, 'check.mjs'), code)
    const query = { type: 'query', name: 'check' } as const
    const { answer, explanation } = await runHandler('node check.mjs', query, { cwd, timeout: 60_000 })
    expect(answer?.text ?? explanation).toBe('500')
  })
})
