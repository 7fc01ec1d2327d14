// Follows the advice on a database in "Repeat a query" of docs/delivery.md. The database is a folder.
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import type { Child } from '../support/hosts/child'
import { startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import { fromManual, replaced } from '../support/hosts/manual'
import type { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

const RUN = 'sending the report'

/** answer-once.mjs with the folder $DATABASE instead of its `Map`. Its work lasts until SIGHUP. */
function claimingProgram(keyExpression: string): string {
  let code = fromManual('answer-once.mjs')
  code = replaced(code, `console.log('${RUN}')`, `{ console.log('${RUN}'); await hangUp }`)
  code = replaced(code, 'respond(once,', 'respond(claimOnce,')
  code = replaced(code, 'createClient()', 'client')
  return `
    import { readFile, writeFile } from 'node:fs/promises'
    import { join } from 'node:path'
    import { firstValueFrom } from 'rxjs'

    const hangUp = new Promise((resolve) => process.on('SIGHUP', resolve))
    const client = createClient()
    const { name } = await firstValueFrom(client.self())

    async function claimOnce({ text: id }) {
      console.log(id)
      const file = join(process.env.DATABASE, encodeURIComponent(${keyExpression}))
      try {
        await writeFile(file, '', { flag: 'wx' })
      } catch (error) {
        if (error.code !== 'EEXIST') throw error
        return (await readFile(file, 'utf8')) || undefined
      }
      const result = await attempt()
      await writeFile(file, result)
      return result
    }

    ${code}
    await firstValueFrom(client.stats()) // the agent replies only after it has registered the stream
    console.log('ready')`
}

const GATHER = `
  import { firstValueFrom } from 'rxjs'
  import { createClient } from 'serfx'

  const options = { timeout: 1_000, retries: 100 }
  const { values } = await firstValueFrom(createClient().gather('send-report', process.env.ID, options))
  for (const { text } of values.values()) console.log(text)`

const timesPrinted = (text: string, ...workers: Child[]): number =>
  workers.flatMap(({ lines }) => lines).filter((line) => line === text).length

/** Starts two workers on each node. Returns the answers for each id, and how often each node has done the work. */
async function gatherFromWorkers(network: Network, program: string, ids: string[]) {
  const env = { DATABASE: mkdtempSync(join(network.host(1).folder, 'database-')) }
  const workersByNode = network.hosts.map((host) => [host.node(program, env), host.node(program, env)])
  const workers = workersByNode.flat()
  for (const worker of workers) await worker.printed('ready')

  const askers: Child[] = []
  for (const id of ids) {
    askers.push(network.host(1).node(GATHER, { ID: id }))
    // Every worker must get a retry while the id is claimed but has no result.
    for (const worker of workers) await eventually(() => expect(timesPrinted(id, worker)).toBeGreaterThan(1))
  }
  for (const worker of workers) worker.signal('SIGHUP')
  const answers = await Promise.all(askers.map((asker) => asker.succeeded()))

  // A worker's output is only complete after its end.
  for (const worker of workers) worker.signal('SIGTERM')
  for (const worker of workers) await worker.ended()
  return { answers, runs: workersByNode.map((ofNode) => timesPrinted(RUN, ...ofNode)) }
}

it.concurrent("each node does the work once if its workers claim the id with the node's name", async () => {
  await using network = await startCluster(2)
  // With a single id, a claim that is not atomic can pass by luck.
  const ids = ['monday', 'tuesday', 'wednesday', 'thursday', 'friday']

  const { answers, runs } = await gatherFromWorkers(network, claimingProgram("name + ' ' + id"), ids)

  expect(answers).toEqual(ids.map(() => ['ok', 'ok']))
  expect(runs).toEqual([ids.length, ids.length])
})

it.concurrent('only one node does the work if they claim the id alone, but both answer ok', async () => {
  await using network = await startCluster(2)

  const { answers, runs } = await gatherFromWorkers(network, claimingProgram('id'), ['monday'])

  expect(answers).toEqual([['ok', 'ok']])
  expect(runs.sort()).toEqual([0, 1])
})
