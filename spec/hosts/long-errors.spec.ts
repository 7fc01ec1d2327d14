import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromManual, replaced } from '../support/hosts/manual'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

const read = (file: string): string => readFileSync(join(__dirname, '../..', file), 'utf8')

/** Fails with 6 kB on stderr, most of it in characters of three bytes. npm gives its reason first, others last. */
const FAILING = `#!/bin/sh
  { echo first reason; for n in $(seq 100); do echo ${'…'.repeat(20)}; done; echo last reason; } >&2
  exit 1`

/** upcase.mjs with a function that does this work, and with the `onError` that handlers.md recommends. */
function advisedScript(work: string): string {
  const [, options = ''] = /`(\{ onError: .*\})` to `respond`/.exec(read('docs/handlers.md')) ?? []
  const [shorten = ''] = /^function shorten[\s\S]*?^}/m.exec(fromManual('disk.mjs')) ?? []
  const answer = `() => ${work}, ${options}`
  return `${replaced(fromManual('upcase.mjs'), '(query) => query.text.toUpperCase()', answer)}
    import { execFile } from 'node:child_process'
    import { promisify } from 'node:util'
    const run = promisify(execFile)
    ${shorten}`
}

function scripts(host: Host, work: string) {
  const installation = "run('echo', ['Replace this line by your installation of', version])"
  const deploy = replaced(read('examples/deploy-handler.mjs'), installation, work)
  return {
    event_handlers: [
      `query:deploy=${host.write('deploy-handler.mjs', deploy)}`,
      `query:upcase=${host.write('upcase.mjs', advisedScript(work))}`,
    ],
  }
}

/** @param workOn Returns the code that replaces each program's own work. */
async function relayedAnswer(query: string, workOn: (host: Host) => string): Promise<string> {
  await using network = await startCluster(3, { config: (host) => scripts(host, workOn(host)) })
  const [asking, failing] = [network.host(1), network.host(3)]
  failing.node(
    replaced(fromManual('disk.mjs'), "run('df', ['-h', '/'], { timeout: 2_000 })", workOn(failing)),
  )
  // The query and the answer both have to pass through the second host.
  await asking.losePackets(100, failing)
  const asker = `
    import { createClient } from 'serfx'
    createClient()
      .ask('${failing.name}', '${query}', 'v1', { timeout: 10_000, relayFactor: 2 })
      .subscribe(({ text }) => console.log(text))`
  const lines = await eventually(() => asking.node(asker).succeeded())
  return lines.join('\n')
}

describe.each([
  ['deploy-handler.mjs', 'deploy'],
  ['disk.mjs', 'disk'],
  ['a script that follows handlers.md', 'upcase'],
])('%s', (_, query) => {
  it.concurrent('answers with both ends of a long error, which other nodes can relay', async () => {
    const answer = await relayedAnswer(query, (host) => `run('${host.write('failing', FAILING)}')`)
    expect(answer).toMatch(/Command failed: .*\nfirst reason\n[\s\S]*\nlast reason\n$/)
  })

  it.concurrent('answers with the reason why fetch has failed', async () => {
    // Each host has its own loopback interface, so nothing listens on this port.
    const answer = await relayedAnswer(query, () => "fetch('http://127.0.0.1:8080/')")
    expect(answer).toMatch(/fetch failed.*ECONNREFUSED/)
  })

  it.concurrent("still answers if the error's cause has no toString", async () => {
    // Such objects come from `querystring.parse`, and from the named groups of a regular expression.
    const work = "Promise.reject(new Error('no data', { cause: Object.create(null) }))"
    expect(await relayedAnswer(query, () => work)).toMatch(/Error: no data$/)
  })

  it.concurrent("still answers if the error's cause has 10 kB", async () => {
    const cause = "new Error(`first reason ${'€'.repeat(3_400)} last reason`)"
    const answer = await relayedAnswer(
      query,
      () => `Promise.reject(new Error('no data', { cause: ${cause} }))`,
    )
    expect(answer).toMatch(/no data.*first reason.*last reason/)
  })
})
