import { deepEqual, equal, ok } from 'node:assert/strict'
import { type Gathered, type Member, type QueryResponse, SerfError } from 'serfx'
import { LONGEST_EXTENSION } from '../blocks'
import { QUERY_TIME } from '../simulated-agent'
import type { Use } from '../use'
import { now } from '../virtual-time'
import type { World } from '../world'
import { delayBehindKeepTags } from './allowances'
import { type ManualPromise, onEitherEnd } from './promise'

/** These say something about the cluster, and need no fault. */
const VERDICTS = ['NO_MEMBER', 'NOT_ALIVE', 'NO_RESPONSE', 'ENOTFOUND', 'TOO_MANY_EVENTS', 'TOO_FEW_MEMBERS']
export const CODES = [...VERDICTS, 'CLOSED', 'TIMEOUT', 'CONNECTION_LOST', 'ECONNREFUSED', 'ECONNRESET']

/** How long a client waits for the end of a query after its deadline, in ms. */
const AFTER_DEADLINE = 5_000

const timeoutOf = ({ call }: Use, { plan }: World): number =>
  plan.options.timeout ?? { tags: 30_000, untilAndTags: 30_000, leave: 120_000 }[call] ?? 10_000

/** By how many ms blocks can extend a call. */
function extensionOf(
  { began, call, commands, connections, status, tag }: Use,
  { blocks, connectedAt, mayBeChecked }: World,
): number {
  if (!blocks.anySince(began)) return 0
  const hasOwnConnection = tag !== undefined || call === 'leave'
  const hadToConnect = hasOwnConnection || status !== 'ready' || connections !== connectedAt.length
  // Once a call is overdue, each further request gets an extension too: a handshake, the key, the command itself.
  const mayHaveAsked = mayBeChecked && ['event', 'burst'].includes(call)
  const furtherRequests = hadToConnect || mayHaveAsked || commands !== 1 ? 3 : 0
  return blocks.extensionSince(began) + furtherRequests * LONGEST_EXTENSION
}

const timesSent = ({ id }: Use, { requests }: World): number =>
  requests.filter((request) => request.id === id && request.command !== 'respond').length

export const COMMAND_PROMISES: ManualPromise[] = [
  {
    says: 'Whatever goes wrong in serfx while your program runs is a `SerfError` with a `code`.',
    onError(use, world) {
      const { error } = use
      ok(error instanceof SerfError && CODES.includes(error.code), `it fails with ${error.stack}`)
      if (error.code === 'TIMEOUT' && world.blocks.anySince(use.began)) return
      if (world.stayedCalm(use) && use.call !== 'drain')
        ok([...VERDICTS, 'CLOSED'].includes(error.code), 'it fails without a fault')
    },
  },
  {
    says: 'A command with one reply emits one value (`undefined` if the reply is empty) and completes.',
    onComplete({ call, isEndless, values }) {
      if (!isEndless && call !== 'query' && call !== 'signal') equal(values.length, 1)
    },
    atEnd(world) {
      for (const use of world.uses)
        if (use.effects && use.ended === 'completed')
          ok(timesSent(use, world) > 0, `${use.call} was never sent`)
    },
  },
  {
    says: 'Asks the cluster a question, and emits each response as it arrives.',
    onComplete(use, world) {
      if (world.blocks.anySince(use.began)) return // The agent may have been blocked until the deadline.
      const answers = use.values as QueryResponse[]
      if (use.call === 'query' && world.stayedCalm(use)) ok(answers.some(({ from }) => from === 'self'))
    },
  },
  {
    says: 'A string is the exact value, a list is any of its values, and a RegExp is a pattern',
    onValue({ call, values }) {
      if (call === 'select')
        deepEqual(
          (values as Member[][]).flat().map(({ name }) => name),
          ['self'],
        )
    },
  },
  {
    says: 'If fewer alive nodes are selected, `gather` asks none, and fails with `TOO_FEW_MEMBERS`.',
    onValue({ atLeast = 0, call, values }) {
      if (call !== 'gather') return
      for (const result of values as Gathered<unknown>[])
        ok(result.values.size + result.missing.length >= atLeast, 'it has asked too few nodes')
    },
    onError({ atLeast = 0, error }, { changed, hasHadFault }) {
      if (error.code !== 'TOO_FEW_MEMBERS') return
      ok(error.notSent, 'it lacks notSent')
      ok(atLeast > (changed.size === 0 && !hasHadFault ? 4 : 1), 'enough nodes were alive')
    },
  },
  {
    says: 'Asks one node a question, emits its response, and completes.',
    onError(use, world) {
      const canAnswer =
        ['m1', 'm2'].includes(use.member ?? '') && world.changed.size === 0 && !world.hasHadFault
      if (use.call === 'ask' && canAnswer && !world.blocks.anySince(use.began))
        equal(use.error.code, 'CLOSED')
    },
  },
  {
    says: 'The time counts from the subscription, and includes connecting.',
    ...onEitherEnd((use, world) => {
      const { began, commands = Infinity, queries = 0 } = use
      const timeout = timeoutOf(use, world)
      const limit = commands * (timeout + 2) + queries * (QUERY_TIME + AFTER_DEADLINE)
      const extended = limit + extensionOf(use, world) + delayBehindKeepTags(use, world, timeout)
      ok(
        world.blocks.unblockedSince(began) <= extended,
        `it has taken more than ${extended} ms outside of blocks`,
      )
    }),
    atRest(world) {
      const waiting = world.running().filter(({ call, isEndless }) => !isEndless && call !== 'signal')
      deepEqual(
        waiting.map(({ call }) => call),
        [],
      )
    },
  },
  {
    says: 'They are sent again, unless their timeout has passed.',
    onError(use, world) {
      if (use.call === 'members' && use.neverGivesUp && use.error.code !== 'CLOSED')
        ok(now() - use.began >= timeoutOf(use, world), 'it has given up early')
    },
  },
  {
    says: 'It fails with `CONNECTION_LOST`, and is never repeated, because the agent may have carried it out.',
    atEnd(world) {
      for (const use of world.uses)
        ok(timesSent(use, world) <= (use.effects ?? 0), `${use.call} ${use.id} was sent too often`)
    },
  },
  {
    says: 'If you unsubscribe before the request has been written, it is not sent.',
    atEnd(world) {
      for (const use of world.uses)
        if (use.wasCancelled) equal(timesSent(use, world), 0, `${use.call} was sent`)
    },
  },
  {
    says: "If the error's `notSent` is `true`, the command was never sent.",
    atEnd(world) {
      for (const use of world.uses) if (use.error?.notSent) equal(timesSent(use, world), 0, use.error.message)
    },
  },
]
