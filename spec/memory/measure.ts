/**
 * A program that repeats the workloads of a {@link Plan}, which it takes as JSON, and prints the counts that have
 * grown. It needs its own process, because the objects of jest and of a `TestAgent` would count too.
 */
import assert from 'node:assert/strict'
import { type Census, takeCensus } from './census'
import { workloadNamed } from './workloads'
import { World } from './world'

/** Node and the client create some objects at their first use. */
const WARM_UP = 5
const ROUNDS = 50
/** A leak adds at least one object or entry in each round. */
const LEAK = ROUNDS / 2
/** Longer than a client may keep finished work: a stream stays for 30 s, and a query for 5 s. */
const SECONDS_TO_FORGET = 31
/** A socket may still be closing at a census. A leak is there at each of them. */
const ATTEMPTS = 3

const namesFor = (part: string, length: number) => Array.from({ length }, (_, index) => `${part}-${index}`)

function grownSince(before: Census, after: Census): Census {
  const changes = Object.entries(after).map(([kind, count]) => [kind, count - (before[kind] ?? 0)] as const)
  return Object.fromEntries(changes.filter(([, change]) => change >= LEAK))
}

/** The name of each workload, with the address of an agent that only this workload uses. */
export type Plan = [workload: string, address: World['address']][]

async function measure(plan: Plan): Promise<Census> {
  const runs = plan.map(([name, address]) => {
    const world = new World(address)
    return { world, rounds: workloadNamed(name)(world) }
  })
  async function countObjects(): Promise<Census> {
    for (const { world } of runs) await world.pass(SECONDS_TO_FORGET)
    return takeCensus()
  }

  for (const { rounds } of runs) await rounds(namesFor('warm-up', WARM_UP))
  const before = await countObjects()
  for (const { rounds } of runs) await rounds(namesFor('round', ROUNDS))
  for (let attempt = 1; ; attempt++) {
    const grown = grownSince(before, await countObjects())
    if (Object.keys(grown).length === 0 || attempt === ATTEMPTS) return grown
  }
}

// This also keeps the process alive, which the client's sockets and the timers of a manual clock do not.
setTimeout(() => assert.fail('the workloads have not ended within 150 s'), 150_000)
void measure(JSON.parse(process.argv[2] ?? '') as Plan).then((grown) =>
  process.stdout.write(JSON.stringify(grown), () => process.exit()),
)
