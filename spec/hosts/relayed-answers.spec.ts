import { startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/** Answers `load` with the operator, without `onError`, and `disk` with the query's own method. */
const SERVICE = `
  import { createClient, respond } from 'serfx'
  const client = createClient()
  client.stream('query:load').pipe(respond(() => 'low')).subscribe(() => console.log('answered'))
  client.stream('query:disk').subscribe((query) =>
    query.respond('full').subscribe({ error: ({ code, reason, message }) => console.log(code, reason, message) }))
  client.members().subscribe(() => console.log('listening'))`

it('respond goes on if the agent has sent the answer, but cannot send a relayed copy', async () => {
  await using network = await startCluster(3)
  const [asking, answering, relay] = [network.host(1), network.host(2), network.host(3)]
  const service = answering.node(SERVICE)
  await service.printed('listening')
  await answering.run(['ip', 'route', 'add', 'prohibit', relay.address]).succeeded()
  const ask = (query: string) =>
    asking
      .node(
        `import { createClient } from 'serfx'
        createClient()
          .ask('${answering.name}', '${query}', '', { relayFactor: 2, timeout: 20_000 })
          .subscribe(({ text }) => console.log(text))`,
      )
      .succeeded()

  // The agent picks its relays at random, and leaves out the third host about once in 40 times.
  for (const count of [1, 2, 3]) {
    expect(await ask('load')).toEqual(['low'])
    await service.printed('answered\n'.repeat(count))
  }
  await eventually(async () => {
    expect(await ask('disk')).toEqual(['full'])
    expect(service.stdout).toMatch(/^AGENT_ERROR ALREADY_ANSWERED .*failed to send relay response/m)
  })
  expect([service.status, service.stderr]).toEqual([undefined, ''])
})
