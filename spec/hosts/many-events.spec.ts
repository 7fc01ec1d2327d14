// An agent discards an event that is 512 or more behind its newest (serf/serf.go, `handleUserEvent`).
import type { Child } from '../support/hosts/child'
import { agentOf, startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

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

const sendPages = (host: Host, count: number): Child =>
  host.node(`
    import { firstValueFrom } from 'rxjs'
    import { createClient } from 'serfx'
    const { event } = createClient()
    for (let page = 0; page < ${count}; page++) await firstValueFrom(event('page-' + page))`)

it.concurrent('100 events at once reach another host', async () => {
  await using network = await startCluster(2)
  const reader = await startReader(network.host(2))
  await sendPages(network.host(1), 100).succeeded()
  await eventually(() => expect(new Set(reader.stdout.match(/page-\d+\n/g)).size).toBe(100))
})

it.concurrent('another host discards some of 2,000 events, without an error or a gap', async () => {
  await using network = await startCluster(2)
  const there = network.host(2)
  const reader = await startReader(there)
  await sendPages(network.host(1), 2_000).succeeded()

  let round = 0
  await eventually(async () => {
    const discarded = agentOf(there).stdout.match(/(?<=received old event )page-\d+(?= )/g) ?? []
    await catchUp(there, reader, `round-${round++}`)
    const received = new Set(reader.lines)
    expect(discarded.filter((name) => !received.has(name))).not.toEqual([])
  })
  expect(reader.lines).not.toContain('gap')
})
