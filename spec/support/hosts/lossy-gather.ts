import { startCluster } from './cluster'
import type { Network } from './network'

/** Starts hosts whose agents answer the query `who` with their name, and that lose this share of their packets. */
export async function lossyCluster(size: number, percent: number): Promise<Network> {
  const network = await startCluster(size, {
    config: () => ({ event_handlers: ['query:who=echo $SERF_SELF_NAME'] }),
  })
  await network.losePackets(percent)
  return network
}

export interface GatherRun {
  rounds: number
  retries: number
  /** With a payload, the nodes are asked by name, so that the list must be split. */
  payloadBytes?: number
}

/** Calls `gather` on the first host, several times. Returns how many nodes gave the right answer each time. */
export async function gatherOn(
  network: Network,
  { rounds, retries, payloadBytes }: GatherRun,
): Promise<number[]> {
  const filterNodes = payloadBytes === undefined ? undefined : network.hosts.map(({ name }) => name)
  const program = network.host(1).node(`
    import { firstValueFrom } from 'rxjs'
    import { createClient } from 'serfx'
    const { gather } = createClient()
    const options = { ...${JSON.stringify({ retries, filterNodes })}, parse: ({ text }) => text.trim() }
    for (let round = 0; round < ${rounds}; round++) {
      const { values } = await firstValueFrom(gather('who', 'x'.repeat(${payloadBytes ?? 0}), options))
      process.stdout.write([...values].filter(([node, name]) => node === name).length + '\\n')
    }`)
  return (await program.succeeded(rounds * 120_000)).map(Number)
}
