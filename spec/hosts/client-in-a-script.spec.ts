import { SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromManual, fromPage, replaced } from '../support/hosts/manual'
import { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

const ADDRESS = '127.0.0.1:7400'
const BARE_CLIENT = `import { createClient } from 'serfx'; const client = createClient()`

const addressVariable = () => ({
  [fromPage('handlers.md', /Set `(\w+)` in the agent's environment/)]: ADDRESS,
})

/** Starts a default agent, and one at `ADDRESS` with a script. Returns which of them the script reaches. */
async function reachedAgent(
  host: Host,
  client: string,
  env: Record<string, string>,
  key = '',
): Promise<string> {
  const script = `${client}
    import { firstValueFrom } from 'rxjs'
    import { events$, respond } from 'serfx/handler'
    events$.pipe(respond(async () => (await firstValueFrom(client.self())).name, { onError: String })).subscribe()`
  host.write('who.mjs', script)
  const config = {
    node_name: 'own',
    bind: '127.0.0.1:7947',
    rpc_addr: ADDRESS,
    rpc_auth: key,
    event_handlers: ['query:who=node who.mjs'],
  }
  const configFile = `-config-file=${host.write('own.json', JSON.stringify(config))}`
  await host.serf('agent', '-node=default').printed('Serf agent running')
  await host.run([process.env['SERF_BIN'] ?? 'serf', 'agent', configFile], env).printed('Serf agent running')

  const ask = `
    import { createClient } from 'serfx'
    createClient({ host: '${ADDRESS}', authKey: '${key}' })
      .ask('own', 'who', '', { timeout: 90_000 })
      .subscribe(({ text }) => console.log(text))`
  return (await host.node(ask).succeeded()).join()
}

it.concurrent('without SERF_RPC_ADDR, a script reaches the default agent instead of its own', async () => {
  await using network = await Network.start(1)
  expect(await reachedAgent(network.host(1), BARE_CLIENT, {})).toBe('default')
})

it.concurrent('a script reaches its own agent if that has SERF_RPC_ADDR in its environment', async () => {
  await using network = await Network.start(1)
  expect(await reachedAgent(network.host(1), BARE_CLIENT, addressVariable())).toBe('own')
})

it.concurrent("a script with the manual's serf.mjs reaches its own agent, which has a key", async () => {
  await using network = await Network.start(1)
  const host = network.host(1)
  host.write('serf.mjs', replaced(fromManual('serf.mjs'), '/run/secrets/serf', host.write('key', 'sesame\n')))
  const client = `import { client } from './serf.mjs'`
  expect(await reachedAgent(host, client, addressVariable(), 'sesame')).toBe('own')
})
