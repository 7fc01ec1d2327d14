import type { Child } from '../support/hosts/child'
import { serfMembers, startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Family, Host } from '../support/hosts/host'
import type { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** Prints a line with each map of `membership()`, in the form of `serf members`. */
const MEMBERSHIP = `
  import { isIPv6 } from 'node:net'
  import { createClient } from 'serfx'
  const listed = ({ name, addr, port, status, tags }) =>
    ({ name, addr: (isIPv6(addr) ? '[' + addr + ']' : addr) + ':' + port, status, tags })
  createClient().membership().subscribe((members) => {
    console.log(JSON.stringify([...members.keys()].sort().map((name) => listed(members.get(name)))))
  })`

/** Prints the sorted addresses of `web.role.serf` whenever they change. */
const LOOKUP = `
  import { promisify } from 'node:util'
  import { concatMap, distinctUntilChanged, map, timer } from 'rxjs'
  import { createClient } from 'serfx'
  const lookup = promisify(createClient().lookup)
  timer(0, 250).pipe(
    concatMap(() => lookup('web.role.serf', { all: true, family: Number(process.env.FAMILY) })),
    map((found) => found.map(({ address }) => address).sort().join(' ')),
    distinctUntilChanged(),
  ).subscribe(console.log)`

const PRINT_EVENT = `({ type, members }) =>
  members.map(({ name, addr }) => [type, name, addr].join(' ') + '\\n').join('')`

const EVENT_STREAM = `
  import { createClient } from 'serfx'
  const client = createClient()
  client.stream(['member-join', 'member-failed']).subscribe((event) => process.stdout.write((${PRINT_EVENT})(event)))
  client.members().subscribe(() => console.log('listening'))`

const EVENT_SCRIPT = `#!/usr/bin/env node
  import { appendFileSync } from 'node:fs'
  import { events$ } from 'serfx/handler'
  events$.subscribe((event) => appendFileSync('events.log', (${PRINT_EVENT})(event)))`

/** Waits until `membership()` and `serf members` both list the hosts with these statuses. */
async function expectMembers(
  network: Network,
  host: Host,
  membership: Child,
  statuses: string[],
): Promise<void> {
  const expected = network.hosts.map(({ name, urlHost }, index) => ({
    name,
    addr: `${urlHost}:7946`,
    status: statuses[index],
    tags: { role: 'web' },
  }))
  await eventually(() => expect(JSON.parse(membership.lines.at(-1) ?? '[]')).toEqual(expected))
  await eventually(async () => expect(await serfMembers(host)).toEqual(expected))
}

const expectAddresses = (lookup: Child, hosts: Host[]): Promise<void> =>
  eventually(() =>
    expect(lookup.lines.at(-1) ?? lookup.stderr).toBe(hosts.map(({ address }) => address).join(' ')),
  )

it.concurrent.each<Family>([4, 6])(
  'self() and lookup give the address that serf members prints, with IPv%i',
  async (family) => {
    await using network = await startCluster(2, { family })
    const [here, there] = [network.host(1), network.host(2)]
    const program = here.node(`
    import { promisify } from 'node:util'
    import { firstValueFrom } from 'rxjs'
    import { createClient } from 'serfx'
    const client = createClient()
    const { name, addr } = await firstValueFrom(client.self())
    console.log(name, addr)
    const find = (family) => promisify(client.lookup)('${there.name}.node.serf', { family })
    for (const family of [0, 4, 6])
      console.log(await find(family).then((found) => found.address + ' ' + found.family, ({ code }) => code))`)
    const found = `${there.address} ${family}`
    const byFamily = family === 4 ? [found, 'ENOTFOUND'] : ['ENOTFOUND', found]
    expect(await program.succeeded()).toEqual([`${here.name} ${here.address}`, found, ...byFamily])
    expect(await serfMembers(here)).toMatchObject(
      network.hosts.map(({ urlHost }) => ({ addr: `${urlHost}:7946` })),
    )
  },
)

it.concurrent.each<Family>([4, 6])(
  'membership(), lookup and member events follow a partition and its end, with IPv%i',
  async (family) => {
    const config = (host: Host) =>
      host.number === 1
        ? { event_handlers: [`member-join,member-failed=${host.write('log.mjs', EVENT_SCRIPT)}`] }
        : {}
    await using network = await startCluster(3, { family, config })
    const [here, near, far] = [network.host(1), network.host(2), network.host(3)]
    const [membership, farMembership] = [here.node(MEMBERSHIP), far.node(MEMBERSHIP)]
    const lookup = here.node(LOOKUP, { FAMILY: String(family) })
    const stream = here.node(EVENT_STREAM)
    const expectEvents = (events: RegExp) =>
      eventually(() => {
        const aboutFar = (text: string) => text.split('\n').filter((line) => line.includes(far.name))
        for (const text of [stream.stdout, here.read('events.log')])
          expect(aboutFar(text).join().replaceAll(` ${far.name} ${far.address}`, '')).toMatch(events)
      })
    await stream.printed('listening')
    await expectMembers(network, here, membership, ['alive', 'alive', 'alive'])
    await expectAddresses(lookup, network.hosts)

    await network.cutOff(far)
    await expectMembers(network, here, membership, ['alive', 'alive', 'failed'])
    await expectMembers(network, far, farMembership, ['failed', 'failed', 'alive'])
    await expectAddresses(lookup, [here, near])
    await expectEvents(/member-failed$/)

    await network.heal(far)
    await expectMembers(network, here, membership, ['alive', 'alive', 'alive'])
    await expectMembers(network, far, farMembership, ['alive', 'alive', 'alive'])
    await expectAddresses(lookup, network.hosts)
    await expectEvents(/member-failed,member-join$/)
  },
)
