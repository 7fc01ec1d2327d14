import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { runHandler } from 'serfx/testing'
import { fromPage } from '../support/hosts/manual'
import { scriptFolder } from '../support/run/packed'

const cwd = scriptFolder('handler')

type Send = (response: ServerResponse) => unknown

const FETCH = 'await fetch(url)'
const GET = "(await once(get(url), 'response'))[0]"

/** Runs a script that makes a request, runs `code`, and answers with the status. Returns that, or why it is missing. */
async function answerOf(request: string, code: string, send: Send): Promise<string | undefined> {
  await using server = createServer((_, response) => send(response))
  server.keepAliveTimeout = 0 // Otherwise the server would end the script's wait.
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const script = `import { once } from 'node:events'
    import { get } from 'node:http'
    import { events$, respond } from 'serfx/handler'
    const url = 'http://127.0.0.1:${(server.address() as AddressInfo).port}/'
    async function check() {
      const response = (globalThis.kept = ${request}) // Garbage collection would cancel it too.
      ${code}
      return String(response.status ?? response.statusCode)
    }
    events$.pipe(respond(check)).subscribe()`
  writeFileSync(join(cwd, 'check.mjs'), script)
  const query = { type: 'query', name: 'check' } as const
  const { answer, explanation } = await runHandler('node check.mjs', query, { cwd, timeout: 60_000 })
  return answer?.text ?? explanation
}

describe.each([
  ['fetch', FETCH, /Cancel any other body[^`]*`([^`]+)`/],
  ['node:http', GET, /Cancel any other body[^`]*`[^`]+`, or `([^`]+)`/],
])("with the manual's advice for cancelling a body of %s,", (_, request, advice) => {
  it.each<[string, Send]>([
    // Node reads about 64 KiB ahead, so a shorter page would end by itself.
    ['a long error page', (response) => response.writeHead(500).end('x'.repeat(100_000))],
    ['a body without an end', (response) => response.writeHead(500).write('x')],
  ])('a script exits after %s', async (_, send) => {
    expect(await answerOf(request, fromPage('handlers.md', advice), send)).toBe('500')
  })
})

describe("with the manual's advice for a request that starts work,", () => {
  const STEPS = 512
  /** All steps together report 32 MiB. Sockets buffer less, so the work only ends if the script reads. */
  const PROGRESS = Buffer.alloc(64 * 1024, 'working\n')
  const WITH_HTTP = /starts work.*?`([^`]+)` with `node:http`/

  it.each([
    ['fetch', FETCH, /starts work.*?`([^`]+)` after `fetch`/, ''],
    ['node:http', GET, WITH_HTTP, ''],
    ['node:http and a wait for `end`', GET, WITH_HTTP, "await once(response, 'end')"],
  ])('a script with %s answers, and work that streams is finished', async (_, request, advice, wait) => {
    let done = 0
    function* work() {
      for (; done < STEPS; done++) yield PROGRESS
    }
    // Like Docker's pull, this stops the work if the caller hangs up.
    const send: Send = (response) => pipeline(work, response).catch(() => undefined)
    const answer = await answerOf(request, `${fromPage('handlers.md', advice)}; ${wait}`, send)
    expect({ answer, done }).toEqual({ answer: '200', done: STEPS })
  })
})
