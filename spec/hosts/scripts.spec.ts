import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { serfMembers, startAgent } from '../support/hosts/cluster'
import { DEADLINE, eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import { fromManual } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { until } from '../support/time/until'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** It uses everything for which serfx could open a stream, but opens none itself. */
const SERVICE = `
  import { createClient } from 'serfx'
  const client = createClient()
  client.membership().subscribe((members) => {
    for (const { tags } of members.values()) console.log('round', tags.round)
  })
  client.lookup('api.role.serf', () => undefined)
  client.keepTags({ role: 'api' }, { until: client.draining$ }).subscribe(() => console.log('registered'))
  process.on('SIGTERM', () => client.drain().subscribe())`

/** While the file `hold` exists, the script does not end, and so blocks all events of the agent. */
const SCRIPT = `#!/bin/sh
echo "$SERF_EVENT $SERF_QUERY_NAME$SERF_USER_EVENT" >>handled
while test -e hold; do touch running; sleep 0.05; done
`

it.concurrent.each([
  ['member-join,member-update', 'SIGTERM'],
  ['member-join,member-update', 'SIGKILL'],
  ['*', 'SIGTERM'],
  ['*', 'SIGKILL'],
] as const)('an agent with a script for %s survives services that get %s', async (filter, signal) => {
  await using network = await Network.start(1)
  const host = network.host(1)
  const script = host.write('/opt/handler', SCRIPT)
  const agent = await startAgent(network, host, { event_handlers: [`${filter},user:next=${script}`] })

  // Serf calls the script and the streams in a random order, so one round may be lucky.
  for (const round of [1, 2, 3]) {
    const service = host.node(SERVICE)
    await service.printed('registered')
    host.write('hold', '')
    await host.serf('tags', '-set', `round=${round}`).succeeded()
    await until('the script runs', () => existsSync(join(host.folder, 'running')), DEADLINE)
    await host.serf('tags', '-set', `round=${round}-while-blocked`).succeeded()
    await service.printed(`round ${round}-while-blocked`)
    service.signal(signal)
    expect(await service.ended()).toBe(signal === 'SIGTERM' ? 0 : signal)

    rmSync(join(host.folder, 'hold'))
    await host.serf('event', '-coalesce=false', 'next').ended()
    const hasGoneOn = () => host.read('handled').includes('user next')
    await until('the agent handles the next event', () => hasGoneOn() || agent.status !== undefined, DEADLINE)
    expect([agent.status, agent.stderr]).toEqual([undefined, ''])
    expect(host.read('handled')).not.toContain('keep-tags')
    for (const file of ['running', 'handled']) rmSync(join(host.folder, file))
  }
})

it.concurrent(
  "the manual's log.mjs shows what a script prints, and can be ended while one runs",
  async () => {
    await using network = await Network.start(1)
    const host = network.host(1)
    const script = host.write('/opt/handler', `${SCRIPT}echo "end of $SERF_USER_EVENT"; exit 1`)
    const agent = await startAgent(network, host, { event_handlers: [`user=${script}`] })
    for (const round of ['first', 'second', 'third']) {
      const log = host.node(fromManual('log.mjs'))
      await host.serf('event', '-coalesce=false', round).succeeded()
      await log.printed(`end of ${round}`)
      host.write('hold', '')
      await host.serf('event', '-coalesce=false', 'slow').succeeded()
      await until('the script runs', () => existsSync(join(host.folder, 'running')), DEADLINE)
      log.signal('SIGINT')
      await log.ended()
      for (const file of ['hold', 'running']) rmSync(join(host.folder, file))
    }
    expect([agent.status, agent.stderr]).toEqual([undefined, ''])
  },
)

it.concurrent(
  "the manual's pausable.mjs gives up its tags during maintenance, also beside a script",
  async () => {
    await using network = await Network.start(1)
    const host = network.host(1)
    // An earlier run has left its tag behind.
    await startAgent(network, host, { tags: { role: 'web', maintenance: 'yes' }, event_handlers: ['true'] })
    const hasTags = (tags: object) =>
      eventually(async () => expect((await serfMembers(host))[0]?.tags).toEqual(tags))
    host.node(fromManual('pausable.mjs'))
    await hasTags({ maintenance: 'yes' })
    await host.serf('tags', '-delete', 'maintenance').succeeded()
    await hasTags({ role: 'web', port: '8080' })
    await host.serf('tags', '-set', 'maintenance=yes').succeeded()
    await hasTags({ maintenance: 'yes' })
    await host.serf('tags', '-set', 'maintenance=').succeeded()
    await hasTags({ maintenance: '', role: 'web', port: '8080' })
    await host.serf('tags', '-set', 'maintenance=no').succeeded()
    await hasTags({ maintenance: 'no' })
  },
)
