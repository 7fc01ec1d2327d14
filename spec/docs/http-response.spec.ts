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

const advice = (pattern: RegExp) => fromPage('handlers.md', pattern)
const DESTROY = /Cancelling does not wait[^`]*`[^`]+`, or `([^`]+)`/

/** Runs a script that makes a request, runs `code`, and answers with the status. */
async function runCheck(request: string, code: string, send: Send) {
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
  return await runHandler('node check.mjs', query, { cwd, timeout: 60_000 })
}

const STEPS = 512
/** All steps together report 32 MiB. Sockets buffer less, so the work only ends if the script reads. */
const PROGRESS = Buffer.alloc(64 * 1024, 'working\n')

/** The same with a server that sends its progress, and stops its work if the caller hangs up, as Docker's pull does. */
async function runBesideWork(request: string, code: string) {
  let done = 0
  function* work() {
    for (; done < STEPS; done++) yield PROGRESS
  }
  const result = await runCheck(request, code, (response) => pipeline(work, response).catch(() => undefined))
  return { ...result, isWorkDone: done === STEPS }
}

describe.each([
  ['fetch', FETCH, /Reading waits.*?`([^`]+)` after `fetch`/],
  ['node:http', GET, /Reading waits.*?`([^`]+)` with `node:http`/],
])('a script that reads a body of %s as the manual says', (_, request, read) => {
  it('lets the server finish its work, and answers', async () => {
    const result = await runBesideWork(request, advice(read))
    expect(result).toMatchObject({ answer: { text: '200' }, isWorkDone: true })
  })

  it('waits for the whole body, so it fails if the server dies before the end', async () => {
    const die: Send = (response) => response.write('working\n', () => response.destroy())
    const result = await runCheck(request, `console.log('reading'); ${advice(read)}`, die)
    expect(result).toMatchObject({
      answer: undefined,
      exitStatus: 1,
      output: expect.stringMatching(/^reading\n/),
    })
  })
})

describe.each([
  ['fetch', FETCH, /Cancelling does not wait[^`]*`([^`]+)`/],
  ['node:http', GET, DESTROY],
])('a script that cancels a body of %s as the manual says', (_, request, cancel) => {
  it('does not wait for an error page without an end', async () => {
    const result = await runCheck(request, advice(cancel), (response) => response.writeHead(500).write('x'))
    expect(result).toMatchObject({ answer: { text: '500' } })
  })

  it('can make the server stop its work', async () => {
    const result = await runBesideWork(request, advice(cancel))
    expect(result).toMatchObject({ answer: { text: '200' }, isWorkDone: false })
  })
})

it('a destroyed response emits no `end`, so a script that waits for it exits without an answer', async () => {
  const code = `${advice(DESTROY)}; await once(response, 'end')`
  const result = await runCheck(GET, code, (response) => response.end('done'))
  expect(result).toMatchObject({ answer: undefined, exitStatus: 0 })
})
