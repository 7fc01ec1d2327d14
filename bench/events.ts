/**
 * Counts how many events a client refuses, and how many of the others a node misses: `npm run bench:events`. Each row
 * has a cluster of its own, in Linux's network namespaces. `-- --hosts 10` changes its size, but one host always sends
 * nothing. `-- --only batch` runs the rows with that word in their title.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { startCluster } from '../spec/support/hosts/cluster'

const FLOW_SECONDS = 80
/** In ms. Agents repair losses at their sync, every 30 s. */
const TIME_TO_ARRIVE = 70_000

/** Each is the body of a program, which has `send`, `sleep`, and `client`. */
const flow = (perSecond: number, bytes: number, gap = '1'): string => `
  for (let due = performance.now(), count = 0; count < ${perSecond * FLOW_SECONDS}; count++) {
    await sleep(Math.max(0, (due += (${gap} * 1_000) / ${perSecond}) - performance.now()))
    void send(client, ${bytes})
  }`
/** Sends queries while `body` runs. docs/delivery.md counts 1 kB for every 200 of their `bytes`. */
const besideQueries = (perSecond: number, bytes: number, body: string): string => `
  const asking = setInterval(() => client.query('q', 'x'.repeat(${bytes})).subscribe(), 1_000 / ${perSecond})
  ${body}
  clearInterval(asking)`
const unchecked = (body: string): string => `
  const client = await new Promise((resolve) => connect().subscribe(resolve))
  ${body}
  await sleep(1_000)
  client.close()`
/** Like purge-pages.mjs in docs/delivery.md. */
const retried = (bytes: number, events = 1_000): string => `
  for (let count = 0; count < ${events}; count++) {
    const pause = sleep(25)
    while (!(await send(client, ${bytes}))) await sleep(1_000)
    await pause
  }`
const workers = (count: number): string => `
  const clients = Array.from({ length: ${count} }, () => createClient())
  await Promise.all(clients.map(async (client) => { ${retried(10, 300)} }))`

/** Several bodies run at the same time, each on a host of its own. */
const SENDERS: Record<string, string | string[]> = {
  '10 × 450 bytes a second': flow(10, 450),
  '20 × 200 bytes a second': flow(20, 200),
  '50 × 50 bytes a second': flow(50, 50),
  '30 × 50 bytes a second, with random pauses': flow(30, 50, '-Math.log(1 - Math.random())'),
  '30 × 55 bytes a second, beside queries: 2 × 200 bytes': besideQueries(2, 200, flow(30, 55)),
  '10 × 55 bytes a second, beside queries: 1 × 800 bytes': besideQueries(1, 800, flow(10, 55)),
  '50 × 50 bytes a second, beside queries: 20 × 200 bytes': besideQueries(20, 200, flow(50, 50)),
  '14 × 450 bytes a second': flow(14, 450),
  '24 × 450 bytes a second': flow(24, 450),
  '100 × 10 bytes a second': flow(100, 10),
  '14 × 450 bytes a second, over a Connection': unchecked(flow(14, 450)),
  '24 × 450 bytes a second, over a Connection': unchecked(flow(24, 450)),
  '1,000 × 10 bytes, as a batch': retried(10),
  '1,000 × 150 bytes, as a batch': retried(150),
  '1,000 × 440 bytes, as a batch': retried(440),
  '300 × 10 bytes, as a batch, from each of 4 clients': workers(4),
  '300 × 10 bytes, as a batch, from each of 6 clients': workers(6),
  '8 × 450 bytes a second, from each of 4 nodes': Array<string>(4).fill(flow(8, 450)),
  '20 × 150 bytes a second, from each of 4 nodes': Array<string>(4).fill(flow(20, 150)),
  '1,000 × 440 bytes at once, each from a new client':
    'for (let count = 0; count < 1_000; count++) void send(createClient(), 440)',
}

const READER = `
  import { createClient } from 'serfx'
  const client = createClient()
  client.stream('user').subscribe(({ text }) => console.log(text.trim()))
  client.stats().subscribe(() => console.log('ready'))`

const senderWith = (body: string, firstId: number): string => `
  import { setTimeout as sleep } from 'node:timers/promises'
  import { firstValueFrom } from 'rxjs'
  import { connect, createClient } from 'serfx'
  const client = createClient()
  let id = ${firstId}
  const send = ({ event }, bytes) =>
    firstValueFrom(event('e', String(id++).padEnd(bytes - 1))).then(
      () => (console.log('accepted'), true),
      ({ code }) => (console.log(code), false),
    )
  { ${body} }`

async function measure(hosts: number, title: string, bodies: string[]): Promise<void> {
  await using network = await startCluster(Math.max(hosts, bodies.length + 1))
  const readers = network.hosts
    .slice(1)
    .slice(-4)
    .map((host) => host.node(READER))
  for (const reader of readers) await reader.printed('ready')
  const senders = bodies.map((body, index) => network.host(index + 1).node(senderWith(body, index * 100_000)))
  const results = (await Promise.all(senders.map((sender) => sender.succeeded(600_000)))).flat()
  const accepted = results.filter((result) => result === 'accepted').length
  const missed = (): number => accepted - Math.min(...readers.map(({ lines }) => new Set(lines).size - 1))
  for (const end = Date.now() + TIME_TO_ARRIVE; missed() > 0 && Date.now() < end;) await sleep(500)
  const percent = ((100 * missed()) / accepted).toFixed(1)
  console.log(`| ${title} | ${accepted} | ${results.length - accepted} | ${percent} % |`)
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { hosts: { type: 'string', default: '3' }, only: { type: 'string', default: '' } },
  })
  const hosts = Number(values.hosts)
  console.log(
    `| on ${hosts} hosts | accepted | refused | the worst node has missed |\n| --- | ---: | ---: | ---: |`,
  )
  // Clusters mostly wait, so several run at once.
  const rows = Object.entries(SENDERS)
    .values()
    .filter(([title]) => title.includes(values.only))
  const work = async (): Promise<void> => {
    for (const [title, body] of rows) await measure(hosts, title, [body].flat())
  }
  await Promise.all(Array.from({ length: Math.ceil(20 / hosts) }, work))
}

void main()
