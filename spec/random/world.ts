import { ok } from 'node:assert/strict'
import { connect } from 'node:net'
import type { Address, ClientStatus, SerfEvent } from 'serfx'
import { Client } from '../../lib/client/client'
import { Blocks } from './blocks'
import { connectedAddress } from './connected-address'
import type { Plan } from './plan'
import { SimulatedAgent } from './simulated-agent'
import type { Keeper, Use } from './use'
import { now, VirtualClock } from './virtual-time'

/** A request that an agent has received. */
interface Request {
  command: string
  at: number
  /** The id of the call that has caused it, if its body has one. */
  id: string
  /** For `stream`. */
  filter: string | undefined
  /** The scripts of the agent at that moment. */
  scripts: readonly string[]
}

/** Without a heartbeat, a client drops a connection on which a command has waited for this many ms. */
const SILENCE_LIMIT = 7_000

/** The client and the agents of one sequence, and everything that has happened to them. */
export class World {
  readonly clock = new VirtualClock()
  readonly blocks = new Blocks(() => this.afterBlock())
  readonly client: Client

  readonly uses: Use[] = []
  readonly requests: Request[] = []
  readonly statuses: ClientStatus[] = []
  /** When the client has become `ready`. */
  readonly connectedAt: number[] = []
  /** How many sockets it has opened since the last time. Only counted if it has `maxRetries`. */
  attempts = 0
  /** The members that a step has changed. */
  readonly changed = new Set<string>()
  /** When the client has first got a list of members, without a fault before. */
  listedAt: number | undefined
  /** When each user event was fired. */
  readonly firedAt = new Map<string, number>()
  /** The user events of the cluster, oldest first. */
  readonly events: string[] = []
  /** How many events there had been at the latest gap. `undefined` before the first. */
  eventsBeforeGap: number | undefined
  /** The values of the tag `role` that each `keepTags` has got, oldest first. */
  readonly roles: { role: string; keeper: Keeper }[] = []
  /** The answers that the client has given, by the payload of the query. */
  readonly answers = new Map<string, string>()
  /** When each query has reached a subscriber, and when it was answered, by its payload. */
  readonly deliveredAt = new Map<string, number>()
  readonly answeredAt = new Map<string, number>()

  /** A new object after each recovery, and `undefined` from the next fault on. */
  calm: object | undefined = {}
  hasHadFault = false
  /** Whether the process has sent more events than the manual allows, so that events may wait for `stats`. */
  mayBeChecked = false
  /** The warnings of the process. It prints that of a script only once, so a sequence cannot expect one. */
  readonly warnings: string[] = []
  /** When the client has begun to end. */
  endingAt: number | undefined
  closedAt: number | undefined
  /** Whether `leave` has been called. It ends the client later, or not at all. */
  isLeaving = false
  /** Whether the client was ended without time to finish its work. */
  wasCutShort = false
  /** Whether it was closed in the callback for `connecting`, which runs inside the `subscribe` that needs the agent. */
  wasClosedInsideSubscribe = false
  /** The uses that the callbacks for `connecting` have both begun and ended. */
  readonly endedInsideSubscribe: Use[] = []
  /** Whether an attempt at the first connection has timed out at the end of a block, which needs no fault. */
  hasBlockedFirstConnection = false
  /** How many ids have been handed out. */
  ids = 0
  private isInsideSubscribe = false
  private lastConnected: SimulatedAgent

  private constructor(
    readonly plan: Plan,
    readonly agents: readonly [SimulatedAgent, ...SimulatedAgent[]],
  ) {
    const { options, authKey, jitter } = plan
    const addresses = agents.map(({ address }) => address)
    const countingSocket = ({ host, port }: Address) => {
      this.attempts++
      return connect({ host, port, noDelay: true })
    }
    const socket = this.maxRetries ? countingSocket : undefined
    this.client = new Client(
      { ...options, waitOnFirstConnect: this.waitsOnFirstConnect, addresses, authKey, socket },
      { clock: this.clock, random: () => jitter },
    )
    this.client.status$.subscribe((status) => this.onStatus(status))
    this.client.gaps$.subscribe(() => (this.eventsBeforeGap = this.events.length))
    this.lastConnected = agents[0]
    for (const agent of agents) this.record(agent)
  }

  static async start(plan: Plan, [first, second]: readonly [number, number]): Promise<World> {
    const start = (port: number, index: number) =>
      SimulatedAgent.start(port, plan.authKey, plan.scripts + index)
    return new World(plan, [await start(first, 0), ...(plan.agents > 1 ? [await start(second, 3)] : [])])
  }

  /**
   * The agent of the client's latest shared connection. Requests cannot show which one that is: after a failover, a
   * command with its own connection can still reach the previous agent.
   */
  get agent(): SimulatedAgent {
    return this.lastConnected
  }

  /** Whether the client keeps trying to connect, whatever happens from now on. */
  get neverGivesUp(): boolean {
    return this.maxRetries === undefined && (this.waitsOnFirstConnect || this.statuses.includes('ready'))
  }

  get maxRetries(): number | undefined {
    const { reconnect } = this.plan.options
    return reconnect === false ? 0 : reconnect?.maxRetries
  }

  private get waitsOnFirstConnect(): boolean {
    const { reconnect, waitOnFirstConnect = false } = this.plan.options
    return waitOnFirstConnect && reconnect !== false
  }

  nextId(): string {
    return String(++this.ids)
  }

  /** The uses that have not ended, of one call or of all. */
  running(call?: string): Use[] {
    return this.uses.filter((use) => !use.ended && (call === undefined || use.call === call))
  }

  /** Whether there has been no fault since something began. */
  stayedCalm({ calm }: { calm: object | undefined }): boolean {
    return calm !== undefined && calm === this.calm
  }

  markFault(): void {
    for (const use of this.running('membership'))
      if (this.calm && use.values.length > 0 && use.began < now()) use.currentAt = now()
    this.hasHadFault = true
    this.calm = undefined
  }

  markDelivered(event: SerfEvent): void {
    if (event.type === 'query') this.deliveredAt.set(event.text, now())
  }

  /** Called before each call that ends the client, or when the client reports it. */
  markEnding(): void {
    this.endingAt ??= now()
  }

  /** Both agents deliver each event, as they would in one cluster. */
  fire(text: string, except?: SimulatedAgent): void {
    this.events.push(text)
    this.firedAt.set(text, now())
    for (const { test } of this.agents) if (test.running && test !== except?.test) test.userEvent('e', text)
  }

  private onStatus(status: ClientStatus): void {
    this.statuses.push(status)
    if (status === 'connecting') {
      this.markInsideSubscribe()
    } else if (status === 'ready') {
      this.connectedAt.push(now())
      this.attempts = 0
      this.markConnected(connectedAddress(this.client))
    } else if (status === 'reconnecting' && this.connectedAt.length === 0) {
      const hasTimedOut = this.client.lastError?.code === 'TIMEOUT'
      this.hasBlockedFirstConnection = hasTimedOut && this.blocks.anyDuring(now(), now())
    } else if (status === 'closed') {
      this.closedAt = now()
      this.wasClosedInsideSubscribe = this.isInsideSubscribe
    }
  }

  private markInsideSubscribe(): void {
    const earlierUses = this.uses.length
    this.isInsideSubscribe = true
    queueMicrotask(() => {
      this.isInsideSubscribe = false
      const begun = this.uses.slice(earlierUses)
      this.endedInsideSubscribe.push(...begun.filter(({ ended, keeper }) => ended ?? keeper?.releasedAt))
    })
  }

  /** The agents share the process, so a block freezes them too. That is a fault once it can cost the connection. */
  private afterBlock(): void {
    const limit = this.plan.options.heartbeat ?? SILENCE_LIMIT
    if (this.blocks.unblockedSince(now() - limit) === 0) this.markFault()
  }

  private record(agent: SimulatedAgent): void {
    agent.test.onUserEvent('e', ({ text }) => {
      if (!this.events.includes(text)) this.fire(text, agent)
    })
    agent.test.requests$.subscribe(({ command, body }) => {
      const { Tags, Payload, Type } = (body ?? {}) as {
        Tags?: { id?: string }
        Payload?: Buffer
        Type?: string
      }
      this.requests.push({
        command,
        at: now(),
        id: Tags?.id ?? String(Payload),
        filter: Type,
        scripts: agent.scripts,
      })
    })
  }

  /** A block can let an attempt to connect time out. The client then fails over, as it does after a fault. */
  private markConnected(address: string | undefined): void {
    const agent = this.agents.find((each) => each.address === address)
    ok(agent, `the client is ready, but no agent has the address ${String(address)}`)
    if (agent !== this.lastConnected && this.blocks.anySince(now())) this.markFault()
    this.lastConnected = agent
  }
}
