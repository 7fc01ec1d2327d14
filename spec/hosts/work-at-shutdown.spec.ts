import { join } from 'node:path'
import { killAgent, serfMembers, startAgent, startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import { saveExpressService } from '../support/hosts/express'
import type { Host } from '../support/hosts/host'
import { fromManual, pastedTogether, replaced } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { BusyWorker, workerCode } from '../support/hosts/worker'
import { needs } from '../support/run/needs'

const { it, describe } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

const VERSIONS = ['v1', 'v2', 'v3']
const DEPLOYMENTS = VERSIONS.map((version) => `finished deploy ${version}`)
/** The worker's last two lines, which the manual tells a service to delete. */
const SIGNALS = fromManual('worker.mjs').trimEnd().split('\n').slice(-2).join('\n')

const alone = (host: Host, code = workerCode()): string => host.write('worker.mjs', code)

const withWorker = (service: string): string => pastedTogether(service, replaced(workerCode(), SIGNALS, ''))

function inGracefulShutdown(host: Host): string {
  const service = replaced(fromManual('graceful-shutdown.mjs'), 'timer(10_000)', 'timer(100)')
  return host.write(
    'main.mjs',
    withWorker(replaced(service, 'client.drain({ timeout: 10_000 })', 'defer(finish)')),
  )
}

function inExpress(host: Host): string {
  const drain = 'server.close(() => client.drain({ timeout: 20_000 }).subscribe())'
  return saveExpressService(host, '', (service) =>
    withWorker(replaced(service, drain, 'server.close(finish)')),
  )
}

function withExit(host: Host, code = workerCode()): string {
  const exit = "process.on('SIGTERM', async () => { await finish(); process.exit() })"
  return alone(host, replaced(code, SIGNALS, exit))
}

// Each kind of work ends last once, which shows that the pool stays open for it.
const ROUND_LAST = {
  last: 'the round',
  pool: ['finished status', ...DEPLOYMENTS, 'finished clean-up', 'closed'],
  release: async (worker: BusyWorker) => {
    await worker.releaseQuery()
    await worker.releaseDeployments()
    await worker.releaseRound()
  },
}
const DEPLOYMENT_LAST = {
  last: 'a deployment',
  pool: ['finished status', 'finished clean-up', ...DEPLOYMENTS, 'closed'],
  release: async (worker: BusyWorker) => {
    await worker.releaseQuery()
    await worker.releaseRound()
    await worker.releaseDeployments()
  },
}
const QUERY_LAST = {
  last: 'the query',
  pool: [...DEPLOYMENTS, 'finished clean-up', 'finished status', 'closed'],
  release: async (worker: BusyWorker) => {
    await worker.releaseDeployments()
    await worker.releaseRound()
    await worker.releaseQuery()
  },
}

describe.each([
  ['alone', alone],
  ['in graceful-shutdown.mjs', inGracefulShutdown],
  ['in the Express service', inExpress],
  ['with process.exit after finish', withExit],
])('at SIGTERM, worker.mjs %s', (_, save) => {
  it.concurrent.each([ROUND_LAST, DEPLOYMENT_LAST, QUERY_LAST])(
    'finishes its work, answers and reports, if $last ends last',
    async ({ release, pool }) => {
      await using network = await startCluster(1)
      const host = network.host(1)
      const worker = await BusyWorker.start(host, save(host))
      await worker.terminate()
      await release(worker)
      expect(await worker.outcome()).toEqual({ status: 0, pool, errors: [] })
      expect(await worker.asker.succeeded()).toEqual(['ok'])
      expect(await worker.reports()).toEqual(VERSIONS)
    },
  )
})

describe('worker.mjs finishes its work', () => {
  it.concurrent('and closes its pool once, if it gets a second SIGTERM', async () => {
    await using network = await startCluster(1)
    const host = network.host(1)
    const worker = await BusyWorker.start(host, alone(host))
    await worker.terminate()
    await worker.terminate()
    await ROUND_LAST.release(worker)
    expect(await worker.outcome()).toEqual({ status: 0, pool: ROUND_LAST.pool, errors: [] })
    expect(await worker.asker.succeeded()).toEqual(['ok'])
    expect(await worker.reports()).toEqual(VERSIONS)
  })

  it.concurrent('and logs the TimeoutError, if the query outlasts the drain', async () => {
    await using network = await startCluster(1)
    const host = network.host(1)
    const code = replaced(workerCode(), 'drain(client, 20_000)', 'drain(client, 100)')
    const worker = await BusyWorker.start(host, alone(host, code))
    await worker.terminate()
    await worker.untilDrained()
    await QUERY_LAST.release(worker)
    const errors = [expect.stringMatching(/^TimeoutError: .*the answer to "status"/)]
    expect(await worker.outcome()).toEqual({ status: 0, pool: QUERY_LAST.pool, errors })
    expect(await worker.reports()).toEqual(VERSIONS)
  })

  it.concurrent('and logs the failed reports, if the agent is gone', async () => {
    await using network = await startCluster(1)
    const host = network.host(1)
    const worker = await BusyWorker.start(host, alone(host))
    await killAgent(host)
    await worker.program.printed('client: reconnecting')
    await worker.terminate()
    await DEPLOYMENT_LAST.release(worker)
    const { errors, ...outcome } = await worker.outcome()
    expect(outcome).toEqual({ status: 0, pool: DEPLOYMENT_LAST.pool })
    // The answer fails too, and the drain can time out together with the reports.
    expect(errors.filter((line) => line.includes('Error: event: '))).toHaveLength(VERSIONS.length)
  })

  it.concurrent('and sends its first reports before it exits, if the agent comes back late', async () => {
    await using network = await startCluster(1)
    const host = network.host(1)
    // On a busy machine, the new agent can take longer than the 10 s for which the reports and their drain wait.
    let code = replaced(workerCode(), 'drain(reporter, 10_000)', 'drain(reporter, 90_000)')
    code = replaced(code, 'reporter = createClient({', 'reporter = createClient({ timeout: 90_000,')
    const worker = await BusyWorker.start(host, withExit(host, code))
    await worker.terminate()
    await worker.releaseQuery()
    await killAgent(host)
    await worker.releaseRound()
    await worker.releaseDeployments()
    // A stream could reconnect too late for the reports.
    const script = `user:deployed=cat >> ${host.write('reports', '')}`
    await startAgent(network, host, { event_handlers: [script] })
    expect(await worker.outcome()).toEqual({ status: 0, pool: DEPLOYMENT_LAST.pool, errors: [] })
    await eventually(() => expect(host.read('reports')).toBe('v1\nv2\nv3\n'))
  })

  it.concurrent('and logs no error, if it has never had an agent', async () => {
    await using network = await Network.start(1)
    const worker = network.host(1).node(fromManual('worker.mjs') + "console.log('started')")
    await worker.printed('started')
    worker.signal('SIGTERM')
    expect(await worker.succeeded()).toEqual(['started', 'finished clean-up', 'closed'])
  })

  it.concurrent('and logs the error of an earlier deployment that has failed', async () => {
    await using network = await startCluster(1)
    const host = network.host(1)
    const worker = await BusyWorker.start(host, alone(host), ['broken'])
    await worker.terminate()
    await ROUND_LAST.release(worker)
    const errors = ['Error: the release is broken']
    expect(await worker.outcome()).toEqual({ status: 0, pool: ROUND_LAST.pool, errors })
    expect(await worker.asker.succeeded()).toEqual(['ok'])
    expect(await worker.reports()).toEqual(VERSIONS)
  })
})

it.concurrent('worker.mjs repeats its round, also after one has failed', async () => {
  await using network = await startCluster(1)
  const failing = "every(10, async () => { console.log('round'); throw new Error('no database') })"
  const code = replaced(workerCode(), "every(60_000, () => pool.run('clean-up'))", failing)
  const worker = network.host(1).node(code)
  await worker.printed('listening')
  await worker.printed('round\nround\n')
  worker.signal('SIGTERM')
  expect(await worker.ended()).toBe(0)
  expect(worker.stderr).toContain('Error: no database')
})

it.concurrent(
  'under a process manager, worker.mjs ends at SIGINT without waiting for the next round',
  async () => {
    await using network = await startCluster(1)
    const host = network.host(1)
    const file = alone(host, replaced(fromManual('worker.mjs'), '60_000', '3_600_000'))
    const worker = host.run([process.execPath, join(__dirname, '../support/run/as-worker.mjs'), file])
    await worker.printed('finished clean-up')
    worker.signal('SIGINT')
    expect(await worker.succeeded()).toEqual(['finished clean-up', 'closed'])
  },
)

it.concurrent("reporter.keepTags sets the tag of worker.mjs's last deployment", async () => {
  await using network = await startCluster(1, { config: () => ({ tags: {} }) })
  const host = network.host(1)
  const code = `${replaced(workerCode(), 'reporter.event(', 'tags$.next({ version: text }); reporter.event(')}
    import { BehaviorSubject } from 'rxjs'
    const tags$ = new BehaviorSubject({ version: 'v0' })
    reporter.keepTags(tags$).subscribe()`
  const worker = await BusyWorker.start(host, alone(host, code))
  await worker.terminate()
  await DEPLOYMENT_LAST.release(worker)
  expect(await worker.outcome()).toEqual({ status: 0, pool: DEPLOYMENT_LAST.pool, errors: [] })
  expect((await serfMembers(host))[0]?.tags).toEqual({ version: 'v3' })
})
