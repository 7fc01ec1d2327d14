import { once } from 'node:events'
import { createServer } from 'node:http'
import { createClient } from 'serfx'
import { freePort } from '../support/agents/free-port'
import { SerfAgent } from '../support/agents/serf-agent'
import { replaced } from '../support/hosts/manual'
import { valueOf } from '../support/observe/values'
import { save, start } from '../support/run/manual-program'
import { until } from '../support/time/until'

const withShortPauses = (code: string) =>
  replaced(replaced(code, 'delay: 1_000', 'delay: 10'), 'delay: 2_000', 'delay: 20')
const withShortTimes = (code: string) => replaced(withShortPauses(code), 'timeout(5_000)', 'timeout(500)')

/** A service that answers `/health` with the statuses in `first`, and from then on with `status`. */
async function serve(port: number, first: number[] = []) {
  const service = {
    status: 200 as number | 'hang',
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  }
  const server = createServer(({ url }, response) => {
    const status = url === '/health' ? (first.shift() ?? service.status) : 404
    if (status !== 'hang') response.writeHead(status).end()
  })
  await once(server.listen(port, '127.0.0.1'), 'listening')
  return service
}

/** Waits until the tag `healthy` has this value. Meanwhile, all other tags must be those of the service. */
async function untilHealthy(agent: SerfAgent, value: string | undefined, own: Record<string, string>) {
  using client = createClient({ port: agent.port })
  await until(`the tag healthy is ${value}`, async () => {
    const { healthy, ...others } = (await valueOf(client.self())).tags
    expect(others).toEqual(own)
    return healthy === value
  })
}

describe('health-check.mjs', () => {
  let port: number
  let own: Record<string, string>

  beforeEach(async () => {
    port = await freePort()
    own = { role: 'web', port: String(port) }
  })

  it('keeps its tag while the service answers, but not while it hangs or answers 503', async () => {
    await using agent = await SerfAgent.start({ tags: own })
    await using program = start(agent, save('health-check.mjs', withShortTimes))
    await program.printed('ECONNREFUSED')
    await untilHealthy(agent, undefined, own)

    using service = await serve(port)
    await untilHealthy(agent, 'web', own)

    for (const [fault, reason] of [
      ['hang', 'TimeoutError'],
      [503, 'status 503'],
    ] as const) {
      service.status = fault
      await program.printed(reason)
      await untilHealthy(agent, undefined, own)
      service.status = 200
      await untilHealthy(agent, 'web', own)
    }
    expect(program.output.stderr).toBe('')
  })

  it('removes the tag of an earlier run if the service is down at the start', async () => {
    await using agent = await SerfAgent.start({ tags: { ...own, healthy: 'web' } })
    await using program = start(agent, save('health-check.mjs', withShortPauses))
    await program.printed('ECONNREFUSED')
    await untilHealthy(agent, undefined, own)
    expect(program.output.stderr).toBe('')
  })

  it('removes its tag, and says why, if the service has no tag port', async () => {
    await using agent = await SerfAgent.start({ tags: { role: 'web', healthy: 'web' } })
    await using program = start(agent, save('health-check.mjs', withShortPauses))
    await program.printed('the tag port is not set')
    await untilHealthy(agent, undefined, { role: 'web' })
  })

  it('only counts a service as down after three failures in a row', async () => {
    using service = await serve(port, [200, 500, 501, 200, 500, 501, 200, 502, 503, 504])
    service.status = 505
    await using agent = await SerfAgent.start({ tags: own })
    await using program = start(agent, save('health-check.mjs', withShortPauses))
    await program.printed('status 505')
    expect(program.output.stdout).toBe('healthy\nError: status 504\nError: status 505\n')
  })
})
