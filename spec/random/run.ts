/**
 * Plays random sequences of calls and faults, and checks the promises of the manual. See CONTRIBUTING.md.
 * Usage: npm run random -- [--runs N] [--seed N] [--plan JSON]
 */
import { randomInt } from 'node:crypto'
import { inspect, parseArgs } from 'node:util'
import * as fc from 'fast-check'
import { freePort } from '../support/agents/free-port'
import { turn } from '../support/time/turn'
import { type Plan, plans } from './plan'
import { Sequence } from './sequence'
import { startVirtualTime } from './virtual-time'

interface Failure {
  text: string
  /** Whether it is an uncaught exception or an unhandled rejection. */
  isCrash: boolean
}

/** What the process has reported since the last sequence ended. */
const unexpected: Failure[] = []

/** A promise decides whether a sequence may cause these. */
const CHECKED_WARNINGS = /^SerfxWarning: (the agent has a script for|an answer may not have been sent)/

function watchProcess(): void {
  process.removeAllListeners('warning') // Node would print each.
  for (const event of ['uncaughtException', 'unhandledRejection', 'warning'])
    process.on(event, (error: unknown) => {
      if (event === 'warning' && CHECKED_WARNINGS.test(String(error))) return
      unexpected.push({ text: `${event}: ${inspect(error)}`, isCrash: event !== 'warning' })
    })
}

/** Returns what has gone wrong in the plan, if anything. A crash takes precedence. */
async function play(plan: Plan): Promise<Failure | undefined> {
  const sequence = await Sequence.start(plan, [await freePort(), await freePort()])
  await sequence.play()
  await turn() // Node only reports a rejection once all promises have run.
  const failures = unexpected.splice(0)
  if (sequence.broken !== undefined) failures.unshift({ text: sequence.broken, isCrash: false })
  return failures.find(({ isCrash }) => isCrash) ?? failures[0]
}

const commandFor = (plan: Plan): string => `npm run random -- --plan '${JSON.stringify(plan)}'`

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
  watchProcess()
  const property = fc.property(arbitrary, async (plan) => {
    const failure = await play(plan)
    if (failure === undefined) return
    // On a busy machine, the time can jump before a socket is read. That can break a promise, but excuses no crash.
    const confirmed = failure.isCrash ? failure : await play(plan)
    if (confirmed) throw new Error(confirmed.text)
    console.log(`This has not happened again:\n${failure.text}\n${commandFor(plan)}`)
  })
  const run = Promise.withResolvers<fc.RunDetails<[Plan]>>()
  // The default plugin would throw, with a report that lacks the command.
  const plugins = [() => ({ onAllRunsComplete: run.resolve })]
  await fc.assert(property, { seed, numRuns, noDefaultPlugins: true, plugins })
  const { counterexample, errorInstance, numRuns: played } = await run.promise
  if (!counterexample) {
    console.log(`All promises hold in ${played} sequences with the seed ${seed}.`)
    return 0
  }
  console.log(`Sequence ${played} with the seed ${seed} has failed.\n${(errorInstance as Error).message}`)
  console.log(`Repeat it with:\n${commandFor(counterexample[0])}`)
  return 1
}

main().then(process.exit.bind(process), (error: unknown) => {
  console.error(error)
  process.exit(2)
})
