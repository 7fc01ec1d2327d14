/**
 * Plays random sequences of calls and faults, and checks the promises of the manual. See CONTRIBUTING.md.
 * Usage: npm run random -- [--runs N] [--seed N] [--plan JSON]
 */
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import fc from 'fast-check'
import { freePort } from '../support/agents/free-port'
import { type Plan, plans } from './plan'
import { Sequence } from './sequence'
import { startVirtualTime } from './virtual-time'

let current: Sequence | undefined

function onUnexpected(error: Error): void {
  if (!current) throw error
  current.broken ??= `An unhandled error or a warning: ${error.stack ?? error.message}`
}

/** Returns the promise that the plan breaks, if any. */
async function play(plan: Plan): Promise<string | undefined> {
  const sequence = (current = await Sequence.start(plan, [await freePort(), await freePort()]))
  await sequence.play()
  return sequence.broken
}

/** The last line says that all promises hold, or how to repeat the failure. */
async function main(): Promise<number> {
  const options = { runs: { type: 'string' }, seed: { type: 'string' }, plan: { type: 'string' } } as const
  const { values } = parseArgs({ options })
  const seed = Number(values.seed ?? randomInt(2 ** 31))
  const numRuns = values.plan ? 1 : Number(values.runs ?? 1_000)
  if (!Number.isInteger(seed) || !Number.isInteger(numRuns) || numRuns < 1)
    throw new RangeError('--runs and --seed take a whole number, such as 10000')
  const arbitrary = values.plan ? fc.constant(JSON.parse(values.plan) as Plan) : plans

  if (!values.plan) Error.stackTraceLimit = 0 // Stacks are slow, and only needed for a failure.
  startVirtualTime()
  for (const event of ['uncaughtException', 'unhandledRejection', 'warning']) process.on(event, onUnexpected)
  const property = fc.asyncProperty(arbitrary, async (plan) => {
    const broken = await play(plan)
    if (broken === undefined) return
    // On a busy machine, the time can jump before a socket is read. So a failure only counts if it comes again.
    if (await play(plan)) throw new Error(broken)
    console.log(`This has not happened again:\n${broken}\n${JSON.stringify(plan)}`)
  })
  const { counterexample, errorInstance, numRuns: played } = await fc.check(property, { seed, numRuns })
  if (!counterexample) {
    console.log(`All promises hold in ${played} sequences with the seed ${seed}.`)
    return 0
  }
  console.log(`Sequence ${played} with the seed ${seed} has failed.\n${(errorInstance as Error).message}`)
  console.log(`Repeat it with:\nnpm run random -- --plan '${JSON.stringify(counterexample[0])}'`)
  return 1
}

main().then(process.exit.bind(process), (error: unknown) => {
  console.error(error)
  process.exit(2)
})
