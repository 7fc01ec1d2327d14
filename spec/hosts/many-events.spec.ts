// An agent discards an event that is 512 or more behind its newest (serf/serf.go, `handleUserEvent`).
import type { Child } from '../support/hosts/child'
import { agentOf, startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromManual, replaced } from '../support/hosts/manual'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

/** The deadline for a sender that pauses after each event, and needs half a minute on a quiet machine. */
const SLOW_SENDER = 300_000

jest.setTimeout(SPEC_TIMEOUT + SLOW_SENDER)

/** Waits until the reader has printed all events that its agent has accepted so far. */
const catchUp = (host: Host, reader: Child, name: string): Promise<void> =>
  eventually(async () => {
    await host.serf('event', '-coalesce=false', name).succeeded()
    expect(reader.lines).toContain(name)
  })

async function startReader(host: Host): Promise<Child> {
  const reader = host.node(`
    import { createClient } from 'serfx'
    const client = createClient({ watchDrops: true })
    client.stream('user').subscribe(({ name }) => console.log(name))
    client.gaps$.subscribe(() => console.log('gap'))`)
  await catchUp(host, reader, 'first')
  return reader
}

/** Sends the events at once, and prints the name of each that was accepted, or the code of its error. */
const sendPages = (host: Host, count: number): Child =>
  host.node(`
    import { createClient } from 'serfx'
    const { event } = createClient()
    for (let page = 0; page < ${count}; page++)
      event('page-' + page).subscribe({
        next: () => console.log('page-' + page),
        error: ({ code, notSent }) => console.log(code, notSent),
      })`)

const pagesOf = ({ lines }: Child): Set<string> => new Set(lines.filter((line) => /^page-\d+$/.test(line)))

it.concurrent('100 events at once reach another host', async () => {
  await using network = await startCluster(2)
  const reader = await startReader(network.host(2))
  await sendPages(network.host(1), 100).succeeded()
  await eventually(() => expect(pagesOf(reader).size).toBe(100))
})

it.concurrent(
  'a burst of 1,000 events is partly refused, and the accepted ones reach every node',
  async () => {
    await using network = await startCluster(3)
    const readers = await Promise.all([2, 3].map((number) => startReader(network.host(number))))
    const sender = sendPages(network.host(1), 1_000)
    await sender.succeeded()

    const accepted = pagesOf(sender)
    expect(accepted.size).toBeGreaterThan(200)
    expect(accepted.size).toBeLessThan(512)
    expect(sender.lines.filter((line) => line === 'TOO_MANY_EVENTS true')).toHaveLength(1_000 - accepted.size)
    for (const reader of readers) {
      await eventually(() => expect(pagesOf(reader).size).toBeGreaterThanOrEqual(accepted.size * 0.98))
      expect([...pagesOf(reader)].filter((page) => !accepted.has(page))).toEqual([])
    }
  },
)

it.concurrent('ten events of 400 bytes a second are not refused, although the queue fills up', async () => {
  await using network = await startCluster(2)
  const reader = await startReader(network.host(2))
  // With `concatMap`, events would pile up while the agent is slow, and then come as a burst.
  const sender = network.host(1).node(`
    import { concatMap, exhaustMap, interval, map, takeWhile } from 'rxjs'
    import { createClient } from 'serfx'
    const { event, stats } = createClient()
    const send = (page) => event('page-' + page, 'x'.repeat(400)).pipe(map(() => console.log('page-' + page)))
    const sendAndAsk = (page) => send(page).pipe(concatMap(() => stats()))
    interval(100)
      .pipe(exhaustMap(sendAndAsk), takeWhile(({ serf }) => serf.event_queue < 280))
      .subscribe()`)
  await sender.succeeded(SLOW_SENDER)
  await eventually(() => expect(pagesOf(reader).size).toBeGreaterThanOrEqual(pagesOf(sender).size * 0.98))
})

it.concurrent(
  'four senders that each keep to the limit are refused, because together they do not',
  async () => {
    await using network = await startCluster(2)
    const sender = `
    import { setTimeout as sleep } from 'node:timers/promises'
    import { createClient } from 'serfx'
    const { event } = createClient()
    for (let due = performance.now(); ; await sleep(Math.max(0, (due += 25) - performance.now())))
      event('page', String(Math.random())).subscribe({ error: ({ code }) => console.log(code) })`
    const senders = [1, 2, 3, 4].map(() => network.host(1).node(sender))
    await eventually(() => expect(senders.flatMap(({ lines }) => lines)).toContain('TOO_MANY_EVENTS'))
  },
)

it.concurrent('purge-pages.mjs gets a large batch to another host', async () => {
  await using network = await startCluster(2)
  const reader = await startReader(network.host(2))
  const program = replaced(
    fromManual('purge-pages.mjs'),
    "event('page-changed', page)",
    "event('page-' + page.slice(6))",
  )
  await network.host(1).node(program).succeeded(SLOW_SENDER)
  await eventually(() => expect(pagesOf(reader).size).toBeGreaterThanOrEqual(980))
})

it.concurrent(
  'a Connection sends 2,000 events unchecked, and another host discards some without a gap',
  async () => {
    await using network = await startCluster(2)
    const there = network.host(2)
    const reader = await startReader(there)
    // All at once, because one by one a busy machine may send them no faster than gossip carries them.
    await network
      .host(1)
      .node(
        `import { mergeMap, range } from 'rxjs'
      import { connect } from 'serfx'
      connect(({ event }) => range(2_000).pipe(mergeMap((page) => event('page-' + page)))).subscribe()`,
      )
      .succeeded()

    let round = 0
    await eventually(async () => {
      const discarded = agentOf(there).stdout.match(/(?<=received old event )page-\d+(?= )/g) ?? []
      await catchUp(there, reader, `round-${round++}`)
      const received = new Set(reader.lines)
      expect(discarded.filter((name) => !received.has(name))).not.toEqual([])
    })
    expect(reader.lines).not.toContain('gap')
  },
)
