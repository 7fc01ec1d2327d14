/**
 * Counts how often `gather` gets the answer of every node on hosts that lose packets: `npm run bench:loss`. It needs
 * Linux's network namespaces, as the specs on hosts do.
 */
import { gatherOn, lossyCluster } from '../spec/support/hosts/lossy-gather'

const HOSTS = 20
const PERCENT_LOST = 5
const ROUNDS = 40

async function main(): Promise<void> {
  await using network = await lossyCluster(HOSTS, PERCENT_LOST)
  console.log(`${HOSTS} hosts that each lose ${PERCENT_LOST} % of the packets that arrive`)
  for (const retries of [0, 1, 2, 3]) {
    const start = performance.now()
    const answers = await gatherOn(network, { rounds: ROUNDS, retries })
    const seconds = (performance.now() - start) / 1_000 / ROUNDS
    const complete = answers.filter((count) => count === HOSTS).length
    console.log(
      `retries: ${retries}   complete: ${complete} of ${ROUNDS}   ${seconds.toFixed(1)} s on average`,
    )
  }
}

void main()
