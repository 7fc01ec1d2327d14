/**
 * Compares serfx (with `createClient`, and with a `Connection`) with a baseline, which is the least that a Node client
 * must do, and with node-serf: `npm run bench`. Each client runs in a process of its own, and checks everything that it
 * receives. The clients take turns, so that other load on the machine affects all of them alike.
 */
import { parseArgs } from 'node:util'
import { machine } from '../support/machine.mjs'
import { rounds } from '../support/rounds.mjs'
import { median, ratio, shown } from '../support/statistics.mjs'
import { table } from '../support/table.mjs'
import { caseNamed, CASES, taskOf } from './cases.mjs'
import { installPeers } from './peers.mjs'
import { runDriver, startServer } from './processes.mjs'

const { values: options } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    cases: { type: 'string', default: CASES.map(({ name }) => name).join() },
    clients: { type: 'string', default: 'serfx,serfx-connection,baseline,node-serf' },
  },
})
const installError = options.clients.includes('node-serf') ? installPeers() : undefined
const clients = options.clients.split(',').filter((client) => !(installError && client === 'node-serf'))
const cases = options.cases.split(',').map(caseNamed)

console.log(`${machine()}; ${options.rounds} rounds`)
if (installError) console.log(installError)
for (const item of cases) {
  console.log(`\n### ${item.title}\n`)
  console.log(await measure(item))
}

async function measure(item) {
  const server = await startServer(item.data)
  try {
    const task = taskOf(item, server)
    await runDriver('baseline', task) // Warms up the server.
    const all = [...clients, ...(item.moreClients ?? [])]
    const results = await rounds(all, Number(options.rounds), (client) => runDriver(client, task))
    return tableOf(item, results)
  } finally {
    server.stop()
  }
}

function tableOf({ unit, perRequest = 1 }, results) {
  const medianOf = (client, figure) => median((results.get(client) ?? []).map(figure))
  const rate = (run) => (run.answers * perRequest) / run.seconds
  const cpu = (run) => (1e6 * run.cpu) / (run.answers * perRequest)
  const rows = Array.from(results, ([client, runs]) => {
    const problem = runs.find((run) => run.problem)?.problem
    if (problem) return [client, ...Array(9).fill(''), problem]
    const rates = runs.map(rate)
    return [
      client,
      shown(median(rates)),
      shown(Math.min(...rates)),
      shown(Math.max(...rates)),
      ratio(median(rates) / medianOf('baseline', rate)),
      shown(medianOf(client, cpu)),
      ratio(medianOf(client, cpu) / medianOf('baseline', cpu)),
      // A stream has no requests, so it has no latency.
      runs[0].p50 === undefined ? '' : shown(medianOf(client, (run) => run.p50)),
      runs[0].p99 === undefined ? '' : shown(medianOf(client, (run) => run.p99)),
      shown(medianOf(client, (run) => run.rss)),
      runs.some((run) => run.stopped) ? 'stopped after 5 s' : '',
    ]
  })
  const columns = ['client', `${unit}s/s`, 'min', 'max', 'to baseline', `CPU µs/${unit}`, 'CPU to baseline']
  return table([...columns, 'p50 µs', 'p99 µs', 'peak RSS, MB', ''], rows)
}
