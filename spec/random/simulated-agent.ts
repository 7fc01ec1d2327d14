import { type ReceivedRequest, TestAgent } from 'serfx/testing'
import { now, sleep } from './virtual-time'

/** The keys under which `stats` lists the scripts of an agent. */
export const SCRIPTS = [[], [], ['user:deploy'], ['member-failed:'], ['query:'], ['*:']]

/** The deadline of the queries that the client sends, in ms. */
export const QUERY_TIME = 200

/** A `TestAgent` that can freeze, and report scripts and a queue. Its node is `self`, with the peers `m0` to `m2`. */
export class SimulatedAgent {
  /** A time of the clock. */
  frozenUntil = 0
  scripts: readonly string[] = []
  /** Whether a connection may still wait for a reply that never comes. */
  wasSilenced = false
  /** Whether its queue has been full at some time, and at every `stats`. */
  wasFull = false
  wasAlwaysFull = true
  /** How many events wait for gossip. */
  eventQueue = 0
  /** Its Lamport clock for events, and by how much other senders advance it with each event of the client. */
  private eventTime = 1
  eventsOfOthers = 0

  private constructor(readonly test: TestAgent) {
    test.requests$.subscribe((request) => this.beforeRequest(request))
    // `m0` never answers, and `m1` takes its time.
    test.onQuery('ask', ({ node }) => {
      if (node === 'm0') return undefined
      return node === 'm1' ? sleep(50).then(() => node) : node
    })
  }

  static async start(port: number, authKey: string, scripts: number): Promise<SimulatedAgent> {
    const members = [{ name: 'm0' }, { name: 'm1' }, { name: 'm2' }]
    const agent = new SimulatedAgent(
      await TestAgent.start({ name: 'self', port, authKey, members, queryTimeout: QUERY_TIME }),
    )
    agent.setScripts(scripts)
    return agent
  }

  get address(): string {
    return `${this.test.host}:${this.test.port}`
  }

  get tags(): Record<string, string> {
    return this.test.members[0]?.tags ?? {}
  }

  setScripts(index: number): void {
    this.scripts = SCRIPTS[index % SCRIPTS.length] ?? []
  }

  /** Runs again after `stop`, and accepts connections again after `refuse`. */
  start(): Promise<void> {
    return this.test.running ? this.test.faults.accept() : this.test.restart()
  }

  /** Ends all faults but a freeze, which ends by itself, and a silence. */
  async recover(): Promise<void> {
    this.test.faults.clear()
    await this.start()
    this.test.rejoin()
  }

  endSilence(): void {
    if (this.wasSilenced) this.test.disconnect('rst')
    this.wasSilenced = false
  }

  private beforeRequest({ command }: ReceivedRequest): void {
    const fault = this.test.faults.every('*')
    if (now() < this.frozenUntil) fault.delay(this.frozenUntil - now())
    if (command === 'event') this.eventTime += 1 + this.eventsOfOthers
    if (command !== 'stats') return
    const event_handlers = Object.fromEntries(this.scripts.map((key) => [key, 'handler.sh']))
    const events = { event_queue: String(this.eventQueue), event_time: String(this.eventTime) }
    const serf = { members: '4', failed: '0', left: '0', ...events }
    this.wasFull ||= this.eventQueue >= 250
    this.wasAlwaysFull &&= this.eventQueue >= 250
    fault.reply({ error: '', body: { agent: { name: 'self' }, serf, tags: this.tags, event_handlers } })
  }
}
