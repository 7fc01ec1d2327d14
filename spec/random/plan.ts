/** A plan describes one sequence. It is plain JSON, so that a failure can print it. */
import * as fc from 'fast-check'
import type { ClientOptions } from 'serfx'
import { CALLS } from './steps/calls'
import { CLUSTER } from './steps/cluster'
import { FAULTS } from './steps/faults'
import type { Steps } from './steps/step'

export interface Step {
  /** A key of `CALLS`, `CLUSTER` or `FAULTS`. */
  name: string
  /** From 0 to 59. Each step takes its arguments from this number. */
  variant: number
  /** The ms until the next step. A number below 0 counts turns of the event loop instead. */
  pause?: number
  /** An operator around the call. */
  around?: 'take(1)' | 'retry' | 'retry later' | 'repeat' | undefined
  /** Another call, made inside the callback for the first value or for the end. */
  inner?: (Step & { at: 'value' | 'end' }) | undefined
}

export interface Plan {
  options: Pick<ClientOptions, 'timeout' | 'heartbeat' | 'reconnect' | 'waitOnFirstConnect' | 'watchDrops'>
  /** With 2, the client has the addresses of two agents. */
  agents: number
  authKey: string
  /** The agents' scripts at the start, as an index of `SCRIPTS`. */
  scripts: number
  /** What the client gets as a random number. */
  jitter: number
  steps: Step[]
  end: 'close' | 'drain'
}

type Weights = Record<string, number>

const weightsOf = (steps: Steps): Weights =>
  Object.fromEntries(Object.entries(steps).map(([name, { weight }]) => [name, weight]))

const NO_FAULTS = weightsOf({ ...CALLS, ...CLUSTER })
const ALL = weightsOf({ ...CALLS, ...CLUSTER, ...FAULTS })
const NO_END = { drain: 0, close: 0, leave: 0 }

/** With the same weights in each plan, few plans would go deep into one feature. */
const THEMES: Weights[] = [
  NO_FAULTS,
  ALL,
  { ...NO_FAULTS, serve: 60, userQuery: 120, drain: 16 },
  { ...NO_FAULTS, keepTags: 50, retag: 40, until: 20, untilAndTags: 20, tags: 10, drain: 10 },
  { ...ALL, ...NO_END, listen: 50, monitor: 16, userEvent: 120, log: 30, cut: 50, unsubscribe: 30 },
  { ...ALL, serve: 40, serveWithDefaults: 20, userQuery: 80 },
  { ...ALL, ...NO_END, keepTags: 50, retag: 40, until: 20, wipeTags: 20 },
  { ...ALL, ...NO_END, membership: 40, lookup: 16, member: 80, cut: 30, restart: 20 },
  { ...ALL, ...NO_END, membership: 40, lookup: 60, member: 0, rest: 20, restart: 50, stop: 20 },
  { ...ALL, signal: 60, ask: 16, cut: 40, drop: 60 },
  { ...ALL, ...NO_END, event: 60, members: 40, tags: 20, cut: 40, drop: 40, freeze: 20 },
  {
    ...ALL,
    burst: 12,
    gossip: 20,
    event: 60,
    cut: 20,
    freeze: 12,
    unsubscribe: 20,
    flow: 4,
    otherSenders: 2,
  },
  {
    event: 8,
    gossip: 8,
    flow: 2,
    otherSenders: 1,
    newClients: 3,
    members: 2,
    cut: 1,
    stop: 1,
    freeze: 1,
    rest: 1,
  },
  // Without other work, nothing hides a drain that waits too long.
  { serve: 2, userQuery: 3, drain: 1 },
  { ...ALL, block: 40 },
  { ...NO_FAULTS, keepTags: 40, until: 30, drain: 10, block: 50 },
  // An extension only runs out if the agent does not reply.
  { members: 8, event: 8, query: 2, tags: 1, silenceAll: 4, freeze: 1, block: 12 },
]

/** The first value is the simplest, to which a failure is shrunk. */
const oneOf = <const T extends unknown[]>(...values: T): fc.Arbitrary<T[number]> =>
  fc.noBias(fc.constantFrom(...values))

const nameOf = (weights: Weights): fc.Arbitrary<string> =>
  oneOf(...Object.entries(weights).flatMap(([name, weight]) => Array<string>(weight).fill(name)))

const variant = fc.noBias(fc.nat(59))
const innerCall = (block = 0) => ({
  name: nameOf({ ...weightsOf(CALLS), close: 4, drain: 6, block }),
  variant,
})

const stepsOf = (weights: Weights): fc.Arbitrary<Step[]> =>
  fc.array(
    fc.record({
      name: nameOf(weights),
      variant,
      pause: oneOf(0, 0, 0, -1, -2, -3, -5, 1, 1, 1, 20, 20, 150, 150, 1_200, 4_000, 12_000, 65_000),
      around: oneOf(...Array<undefined>(6), 'take(1)', 'take(1)', 'retry', 'retry later', 'repeat'),
      inner: fc.option(fc.record({ ...innerCall(weights['block']), at: oneOf('value', 'end') }), {
        freq: 2,
        nil: undefined,
      }),
    }),
    { maxLength: 40, size: 'max' },
  )

/** Calls that wait for a change of the status, from before the first connection. */
const signals = fc.array(
  fc.record({ name: oneOf('signal'), variant, inner: fc.record({ ...innerCall(), at: oneOf('value') }) }),
  { maxLength: 3 },
)

export const plans: fc.Arbitrary<Plan> = fc.record({
  options: fc.record({
    timeout: oneOf(undefined, 300, 2_000),
    heartbeat: oneOf(undefined, undefined, 2_500),
    reconnect: oneOf(...Array<undefined>(3), { initialDelay: 5, maxDelay: 1_000 }, { maxRetries: 3 }, false),
    waitOnFirstConnect: oneOf(false, true),
    watchDrops: oneOf(false, false, true),
  }),
  agents: oneOf(1, 1, 2),
  authKey: oneOf('', 'secret'),
  scripts: fc.noBias(fc.nat(5)),
  jitter: oneOf(0.99, 0.3),
  steps: fc.tuple(signals, fc.oneof(...THEMES.map(stepsOf))).map((lists) => lists.flat()),
  end: oneOf('close', 'drain'),
})
