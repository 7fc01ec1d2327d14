import { promisify } from 'node:util'
import {
  defer,
  EMPTY,
  identity,
  type MonoTypeOperatorFunction,
  repeat,
  retry,
  Subscription,
  take,
  tap,
} from 'rxjs'
import type { SerfError, SerfEvent } from 'serfx'
import { turn } from '../support/time/turn'
import type { Plan, Step } from './plan'
import { PROMISES } from './promises'
import type { ManualPromise } from './promises/promise'
import { CALLS } from './steps/calls'
import { CLUSTER } from './steps/cluster'
import { FAULTS } from './steps/faults'
import type { Call } from './steps/step'
import type { Use } from './use'
import { clearTimers, now, sleep } from './virtual-time'
import { World } from './world'

const OPERATORS: Record<NonNullable<Step['around']>, MonoTypeOperatorFunction<unknown>> = {
  'take(1)': take(1),
  retry: retry(2),
  'retry later': retry({ count: 2, delay: 700 }),
  repeat: repeat(3),
}

/** Longer than any freeze, pause or check of tags, in ms. */
const TIME_TO_RECOVER = 45_000

/** How long a map may take to follow a change, in ms. Beside a script, the list is read once a second. */
const TIME_TO_FOLLOW = 1_100

/** Carries out one plan, and checks the promises. */
export class Sequence {
  /** The first promise that has not held, and how. */
  broken: string | undefined

  private constructor(private readonly world: World) {}

  static async start(plan: Plan, ports: readonly [number, number]): Promise<Sequence> {
    clearTimers()
    return new Sequence(await World.start(plan, ports))
  }

  async play(): Promise<void> {
    const { world } = this
    const onWarning = ({ message }: Error): number => world.warnings.push(message)
    process.on('warning', onWarning)
    world.client.draining$.subscribe(() => {
      world.markEnding()
      this.check(({ onDraining }) => onDraining?.(world))
    })
    for (const step of world.plan.steps) {
      if (step.name === 'rest') await this.rest(step.variant)
      else if (step.name === 'flow') await this.flow()
      else if (step.name in CALLS) this.call(step)
      else {
        const done = { ...CLUSTER, ...FAULTS }[step.name]?.run(world, step.variant, world.nextId())
        if (done instanceof Promise) await done
      }
      await this.pause(step.pause ?? 0)
      if (world.statuses.includes('closed') && world.uses.at(-1)?.isLate) break
    }
    await this.rest(world.plan.steps.length)
    await this.end()
    process.off('warning', onWarning)
  }

  private async flow(): Promise<void> {
    const { world } = this
    for (let events = 0; events < 150 && !world.endingAt; events++) {
      if (world.running('event').length >= 100) world.mayBeChecked = true // The agent gets them all at once.
      this.call({ name: 'event', variant: 0 })
      await sleep(20)
    }
  }

  private async pause(length: number): Promise<void> {
    const { client, plan } = this.world
    // A client with a short timeout tries to connect so often that a long outage would only cost time.
    if (length > 0)
      await sleep(Math.min(length, client.lastError ? 2 * (plan.options.timeout ?? 8_000) : length))
    for (let turns = length; turns < 0; turns++) await turn()
  }

  private call({ name, variant, around, inner }: Step): void {
    const { world } = this
    const subscription = new Subscription()
    let isInnerDue = true
    const callInner = (at: 'value' | 'end'): void => {
      if (inner?.at !== at || !isInnerDue) return
      isInnerDue = false
      this.call(inner)
    }
    const uses$ = defer(() => {
      const id = world.nextId()
      const isLate = world.endingAt !== undefined
      const connection = { status: world.client.toJSON().status, connections: world.connectedAt.length }
      const call = CALLS[name]?.run(world, variant, id) as Call | undefined
      if (!call) return EMPTY
      const { source$, ...facts } = call
      const { calm, neverGivesUp } = world
      const use = {
        ...facts,
        ...connection,
        call: name,
        id,
        began: now(),
        calm,
        neverGivesUp,
        isLate,
        subscription,
        values: [],
      }
      return source$.pipe(this.recording(use))
    })
    const onEnd = (): void => callInner('end')
    subscription.add(
      uses$
        .pipe(around ? OPERATORS[around] : identity)
        .subscribe({ next: () => callInner('value'), error: onEnd, complete: onEnd }),
    )
  }

  private recording(use: Use): MonoTypeOperatorFunction<unknown> {
    const { world } = this
    const where = (): string =>
      `${use.call} ${use.id} has ${use.ended} after ${now() - use.began} ms. ${use.error?.message ?? ''}`
    world.uses.push(use)
    return tap({
      next: (value) => {
        use.values.push(value)
        if (use.call === 'listen') world.markDelivered(value as SerfEvent)
        if (['membership', 'lookup'].includes(use.call) && !world.hasHadFault) world.listedAt ??= now()
        this.check(({ onValue }) => onValue?.(use, world))
      },
      complete: () => {
        use.ended = 'completed'
        if (world.isLeaving && use.isEndless && !use.keeper?.releasedAt) world.markEnding()
        this.check(({ onComplete }) => onComplete?.(use, world), where)
      },
      error: (error: unknown) => {
        const failed = Object.assign(use, { ended: 'failed', error: error as SerfError })
        this.check(({ onError }) => onError?.(failed, world), where)
      },
      unsubscribe: () => {
        use.ended = 'unsubscribed'
        use.wasCancelled = use.status !== 'ready' && use.connections === world.connectedAt.length
      },
      finalize: () => (use.endedAt = now()),
    })
  }

  /** Ends all faults, waits until the program has made its last call, and checks that the client has caught up. */
  private async rest(variant: number): Promise<void> {
    const { world } = this
    // Of two agents, one may stay down. With a heartbeat, the client must notice a silent agent by itself.
    const down = world.agents.length > 1 && world.hasHadFault ? world.agents[variant % 3] : undefined
    const noticesSilence = world.plan.options.heartbeat !== undefined && !world.isLeaving
    if (down) world.markFault()
    await down?.test.stop()
    let ids = -1
    while (ids !== world.ids && !world.endingAt) {
      ids = world.ids
      for (const agent of world.agents) if (agent !== down) await agent.recover()
      if (!noticesSilence) for (const agent of world.agents) agent.endSilence()
      await world.blocks.noneFor(TIME_TO_RECOVER)
      if (world.running().every(({ call }) => call === 'signal') && variant % 2) await this.idle()
    }
    if (world.endingAt) return
    world.calm ??= {}
    this.check(({ atRest }) => atRest?.(world))
    await this.probe()
  }

  private async idle(): Promise<void> {
    const { world } = this
    const { ids } = world
    await sleep(61_000)
    if (ids === world.ids && !world.endingAt) this.check(({ whenUnused }) => whenUnused?.(world))
  }

  private async probe(): Promise<void> {
    const { world } = this
    const { calm } = world
    const began = now()
    const running = world.running()
    const wasConnected = world.client.toJSON().status === 'ready'
    const found = await promisify(world.client.lookup)('m1.node.serf').then(
      ({ address }) => address,
      (error: unknown) => (error as SerfError).code,
    )
    const lookup = { found, mayBeOld: !wasConnected || world.agent.test.members.length === 1 }
    const id = world.nextId()
    for (const step of [CLUSTER['userEvent'], CLUSTER['log'], CALLS['retag']]) void step?.run(world, 0, id)
    for (const { test } of world.agents) test.join({ name: 'm2', tags: { id } })
    await sleep(TIME_TO_FOLLOW)
    await this.waitForMapsAfterTags()
    const uses = running.filter(({ ended }) => !ended)
    if (!world.stayedCalm({ calm }) || world.endingAt || world.blocks.anySince(began)) return
    this.check(({ afterProbe }) => afterProbe?.(world, { id, uses, ...lookup }))
  }

  /**
   * The probe can trigger a callback that ends a `keepTags`. Its tags are removed a second later, and the maps need
   * time to show that. The loop runs at most once for each step, so it ends even if a faulty client keeps setting tags.
   */
  private async waitForMapsAfterTags(): Promise<void> {
    const { plan, requests } = this.world
    for (let callbacks = plan.steps.length; callbacks > 0; callbacks--) {
      const changedAt = requests.findLast(({ command }) => command === 'tags')?.at ?? -Infinity
      if (changedAt + TIME_TO_FOLLOW <= now()) return
      await sleep(changedAt + TIME_TO_FOLLOW - now())
    }
  }

  private async end(): Promise<void> {
    const { world } = this
    if (!world.endingAt) this.call({ name: world.plan.end, variant: 0 })
    const isDone = (): boolean => world.running().length === 0 && world.statuses.includes('closed')
    for (let seconds = 0; seconds < 300 && !isDone(); seconds += 5) await world.blocks.noneFor(5_000)
    await world.blocks.noneFor(21_000) // A frozen agent first reads what has been sent to it.
    this.check(({ atEnd }) => atEnd?.(world))
    world.client.close()
    for (const { test } of world.agents) await test.stop()
  }

  private check(run: (promise: ManualPromise) => void, where = (): string => ''): void {
    for (const promise of PROMISES)
      try {
        run(promise)
      } catch (error) {
        this.broken ??= `The manual says: "${promise.says}"\n${(error as Error).message}\n${where()}`.trim()
      }
  }
}
