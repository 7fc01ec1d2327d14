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

/** upcase.mjs with a function that runs this command, and with the `onError` that handlers.md recommends. */
function advisedScript(command: string): string {
  const [, options = ''] = /`(\{ onError: .*\})` to `respond`/.exec(read('docs/handlers.md')) ?? []
  const [shorten = ''] = /^function shorten[\s\S]*?^}/m.exec(fromManual('disk.mjs')) ?? []
  const answer = `() => promisify(execFile)('${command}'), ${options}`
  return `${replaced(fromManual('upcase.mjs'), '(query) => query.text.toUpperCase()', answer)}
    import { execFile } from 'node:child_process'
    import { promisify } from 'node:util'
    ${shorten}`
}

function scripts(host: Host) {
  const command = host.write('failing', FAILING)
  const deploy = replaced(read('examples/deploy-handler.mjs'), "run('echo'", `run('${command}'`)
  return {
    event_handlers: [
      `query:deploy=${host.write('deploy-handler.mjs', deploy)}`,
      `query:upcase=${host.write('upcase.mjs', advisedScript(command))}`,
    ],
  }
}

it.concurrent.each([
  ['deploy-handler.mjs', 'deploy'],
  ['disk.mjs', 'disk'],
  ['a script that follows handlers.md', 'upcase'],
])('%s answers with both ends of a long error, which other nodes can relay', async (_, query) => {
  await using network = await startCluster(3, { config: scripts })
  const [asking, failing] = [network.host(1), network.host(3)]
  failing.node(replaced(fromManual('disk.mjs'), "'df', ['-h', '/']", "'./failing'"))
  // The query and the answer both have to pass through the second host.
  await asking.losePackets(100, failing)
  const asker = `
    import { createClient } from 'serfx'
    createClient()
      .ask('${failing.name}', '${query}', 'v1', { timeout: 10_000, relayFactor: 2 })
      .subscribe(({ text }) => console.log(text))`
  const lines = await eventually(() => asking.node(asker).succeeded())
  expect(lines.join('\n')).toMatch(/Command failed: .*\nfirst reason\n[\s\S]*\nlast reason\n$/)
})
