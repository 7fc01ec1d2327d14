/** What a program does with its client. */
import { promisify } from 'node:util'
import {
  BehaviorSubject,
  count,
  defer,
  delayWhen,
  filter,
  identity,
  map,
  mergeMap,
  type Observable,
  range,
  skip,
  Subject,
  tap,
} from 'rxjs'
import { type MembershipOptions, parse, type QueryEvent, respond, type SerfError } from 'serfx'
import { allowanceOfNewClients } from '../../../lib/client/event-limit/event-allowance'
import { NO_EVENTS } from '../../../lib/protocol/calls/events'
import { QUERY_TIME } from '../simulated-agent'
import type { Keeper, Server } from '../use'
import { now, sleep } from '../virtual-time'
import type { World } from '../world'
import { action, type Call, choose, pick, type Steps } from './step'

const ONE_EFFECT = { commands: 1, effects: 1 }
const timeout = QUERY_TIME

export const CALLS: Steps = {
  members: { weight: 6, run: ({ client }) => ({ source$: client.members(), commands: 1 }) },
  event: {
    weight: 8,
    run: ({ client }, _, id) => ({ source$: client.event('e', id), ...ONE_EFFECT }),
  },
  /** More events at once than a client sends without asking. */
  burst: {
    weight: 1,
    run(world, _, id) {
      world.mayBeChecked = true
      const events$ = range(125).pipe(mergeMap((index) => world.client.event('e', `${id}.${index}`)))
      return { source$: events$.pipe(count()), commands: 1 }
    },
  },
  /** Other new clients of the process use up the allowance that they share for their first events. */
  newClients: action(1, (world) => {
    const shared = allowanceOfNewClients(world.client.toJSON().addresses.join(', '), world.clock)
    shared.allowsEvent(0)
    for (let events = 0; events < 125; events++) shared.count(100)
    if (!world.uses.some(({ call, ended }) => call === 'event' && ended === 'completed'))
      world.mayBeChecked = true
  }),
  select: {
    weight: 2,
    run: ({ client }, variant) => ({
      source$: client.membersFiltered({ name: choose(variant, 'self', ['self', 'sel.'], /^sel/) }),
      commands: 1,
    }),
  },
  tags: { weight: 6, run: (world, _, id) => setTag(world, 'id', id) },
  query: {
    weight: 4,
    run: ({ client }, _, id) => ({
      source$: client.query('ask', id, { timeout }),
      ...ONE_EFFECT,
      queries: 1,
    }),
  },
  gather: {
    weight: 4,
    run({ client }, variant, id) {
      const atLeast = choose(variant, undefined, undefined, undefined, 0, 4, 5)
      const source$ = client.gather('ask', id, { timeout, retries: 2, atLeast })
      return { source$, atLeast, commands: 4, queries: 3, effects: 3 }
    },
  },
  ask: {
    weight: 4,
    run: ({ client }, variant, id) => ({
      source$: client.ask(`m${variant % 4}`, 'ask', id, { timeout }),
      ...{ commands: 2, queries: 1, effects: 1, member: `m${variant % 4}` },
    }),
  },
  lookup: {
    weight: 4,
    run: ({ client }, variant) => ({
      source$: defer(() => promisify(client.lookup)(`m${variant % 4}.node.serf`)),
      member: `m${variant % 4}`,
      commands: 1,
    }),
  },

  listen: {
    weight: 10,
    run({ client }, variant) {
      const filters = choose(variant, 'user', 'user:e', ['user', 'query:q0'])
      return { ...endless(client.stream(filters)), filter: String(filters) }
    },
  },
  serve: { weight: 10, run: serve },
  /** A `respond` without `onError`, whose answers take a second. */
  serveWithDefaults: {
    weight: 3,
    run(world) {
      const server: Server = { answers: true, arrived: [], passedOnAt: new Map(), errors: [] }
      const source$ = world.client.stream('query:q0').pipe(
        recordArrival(world, server),
        respond(({ text }) => sleep(1_000).then(() => text)),
        tap(({ text }) => server.passedOnAt.set(text, now())),
      )
      return { ...endless(source$), filter: 'query:q0', server }
    },
  },
  monitor: { weight: 4, run: ({ client }) => endless(client.monitor('info')) },
  membership: {
    weight: 6,
    run({ client }, variant) {
      const options: MembershipOptions = choose(variant, {}, { resync: 0 }, { rejoinGrace: 0 })
      return { ...endless(client.membership(options)), filter: NO_EVENTS, options }
    },
  },

  keepTags: { weight: 8, run: keepTags },
  retag: action(4, (world, variant, id) => {
    const keeping = keepers(world).filter(({ releasedAt }) => !releasedAt)
    const keeper = pick(keeping, variant)
    if (!keeper || world.endingAt) return
    keeper.names.push(`k${id}`)
    keeper.tags$.next(tagsOf(id))
  }),
  until: action(4, release),
  /** Sets a tag that a `keepTags` is about to remove. */
  untilAndTags: {
    weight: 2,
    run: (world, variant, id) => setTag(world, release(world, variant)?.names.at(-1) ?? 'id', id),
  },

  /** Lets the inner call begin at a change of the status, at a gap, or at the end. */
  signal: {
    weight: 6,
    run({ client }, variant) {
      const changes = ['connecting', 'ready', 'reconnecting', 'idle', 'closed'].map((wanted) =>
        client.status$.pipe(
          skip(1),
          filter((status) => status === wanted),
        ),
      )
      return { source$: choose(variant, client.gaps$, client.draining$, ...changes) }
    },
  },
  unsubscribe: action(8, (world, variant) => pick(world.running(), variant)?.subscription.unsubscribe()),
  /** Synchronous work, once or repeatedly. Only some themes have it, because it loosens the checks. */
  block: action(0, ({ blocks }, variant) => {
    const length = choose(variant, 5, 40, 200, 400, 700, 1_000, 2_500, 6_000, 15_000, 130_000)
    const [times, gap] = choose(Math.floor(variant / 10), [1, 0], [1, 0], [2, 0], [2, 50], [5, 1], [20, 0])
    void blocks.repeat(length, times, gap) // The next steps run between the repetitions.
  }),

  drain: {
    weight: 4,
    run(world, variant) {
      const limit = choose(variant, undefined, undefined, 100, 8_000)
      world.markEnding()
      if (limit) void sleep(limit - 1).then(() => (world.wasCutShort ||= !world.statuses.includes('closed')))
      return { source$: world.client.drain({ timeout: limit }), timeout: limit }
    },
  },
  close: action(1, (world) => {
    world.markEnding()
    world.wasCutShort = true
    world.client.close()
  }),
  leave: {
    weight: 1,
    run(world) {
      world.markFault()
      world.isLeaving = world.wasCutShort = true
      return { source$: world.client.leave(), commands: 1 }
    },
  },
}

const endless = (source$: Observable<unknown>): Call => ({ source$, isEndless: true })

export const keepers = (world: World): Keeper[] => world.running().flatMap(({ keeper }) => keeper ?? [])

const setTag = ({ client }: World, tag: string, id: string): Call => ({
  source$: client.tags({ id, [tag]: id }),
  tag,
  ...ONE_EFFECT,
})

/** Lets the `until` of a `keepTags` emit. */
function release(world: World, variant: number): Keeper | undefined {
  const waiting = keepers(world).filter(({ until$ }) => until$.observed)
  const keeper = world.endingAt ? undefined : pick(waiting, variant)
  if (keeper) keeper.releasedAt = now()
  keeper?.until$.next()
  return keeper
}

const tagsOf = (id: string): Record<string, string> => ({ role: id, [`k${id}`]: 'kept' })

function keepTags(world: World, variant: number, id: string): Call {
  const { client } = world
  const until$ = new Subject<void>()
  const until = choose(variant, undefined, until$, client.draining$)
  const tags$ = new BehaviorSubject(tagsOf(id))
  const keeper = { tags$, until$, untilDraining: until === client.draining$, names: [`k${id}`] }
  const recorded$ = tags$.pipe(tap(({ role = '' }) => world.roles.push({ role, keeper })))
  return { ...endless(client.keepTags(recorded$, { until })), filter: NO_EVENTS, keeper }
}

/** Takes longer than `drain` waits for a query that nobody works on. */
const slowly = <T>(value: T): Promise<T> => sleep(5_500).then(() => value)

function refuse(): never {
  throw new Error('a bad payload')
}

const recordArrival = (world: World, server: Server) =>
  tap((query: QueryEvent) => {
    server.arrived.push({ text: query.text, at: now(), calm: world.calm })
    world.markDelivered(query)
  })

/** Answers each query with its own payload. */
function serve(world: World, variant: number): Call {
  type Answer = string | undefined | Promise<string> | Observable<string>
  const decline = (): undefined => undefined
  const parser = choose(
    variant,
    undefined,
    () => 1,
    () => Promise.resolve(1),
    slowly,
    refuse,
  )
  const answer = choose<((query: QueryEvent) => Answer)[]>(
    variant,
    ({ text }) => text,
    ({ text }) => Promise.resolve(text),
    ({ text }) => slowly(text),
    ({ text }) => world.client.members().pipe(map(() => text)),
    decline,
    ({ text }) => text,
  )
  const answers = parser !== refuse && answer !== decline
  const server: Server = { answers, arrived: [], passedOnAt: new Map(), errors: [] }
  const queries = variant < 45 ? 'query:q0' : 'query:q1'
  const source$ = world.client.stream(queries).pipe(
    recordArrival(world, server),
    // Some queries are outside of `parse` and `respond` for a while.
    variant % 7 < 3 ? delayWhen(() => sleep(2_000)) : identity,
    parser ? parse<QueryEvent, typeof parser>(parser, { onError: decline }) : identity,
    respond(answer, { onError: (error) => void server.errors.push(error as SerfError) }),
    tap(({ text }) => server.passedOnAt.set(text, now())),
  )
  return { ...endless(source$), filter: queries, server }
}
