import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { firstValueFrom, Subject } from 'rxjs'
import { MEMBER_EVENT_TYPES } from '../../events/event'
import { NO_EVENTS } from '../../protocol/calls/events'
import { shown } from '../../support/shown'
import { afterReading } from '../../support/next-turn'
import { warn } from '../../support/warning'
import { realTimeout } from '../real-timeout'
import { ConnectedClient, type Stream } from './connected-client'
import { accepts } from '../cluster/events'
import { AgentFaults } from './faults'
import type { AgentNode } from '../cluster/node'
import { type ReceivedRequest, Session } from './session'

/** 5,000 checks take about 50 ms. A client needs less to open a stream. A timer would not work with fake timers. */
const CHECKS_FOR_NEW_STREAM = 5_000

const OWN_FILTERS = [MEMBER_EVENT_TYPES.join(), 'query:keep-tags']

/** In ms. jest and vitest end a test after 5 s, and then cannot say what it has waited for. */
const WARN_AFTER = 4_000

/** Accepts clients. The port stays the same when the agent restarts. */
export class AgentServer {
  readonly host = '127.0.0.1'
  readonly faults = new AgentFaults(this)
  readonly clients = new Set<ConnectedClient>()
  readonly requests$ = new Subject<ReceivedRequest>()
  private server: Server | undefined

  /** The RPC port, or 0 until the system has chosen a free port. */
  port: number

  constructor(private readonly agent: AgentNode) {
    this.port = agent.options.port
    agent.stopped$.subscribe(() => {
      this.close()
      for (const client of this.clients) void client.end('fin')
    })
  }

  async open(): Promise<void> {
    if (this.server) return
    const server = createServer({ noDelay: true }, (socket) => this.accept(socket))
    // Without `exclusive`, the worker processes of `node:cluster` would share one port.
    server.listen({ port: this.port, host: this.host, exclusive: true })
    await once(server, 'listening')
    this.server = server
    this.port = (server.address() as AddressInfo).port
  }

  /** Refuses new connections. */
  close(): void {
    this.server?.close()
    this.server = undefined
  }

  /** Closes the port and all connections at once. */
  async stop(): Promise<void> {
    this.close()
    const closed = [...this.clients].map(
      ({ socket }) => new Promise((resolve) => socket.once('close', resolve)),
    )
    for (const { socket } of this.clients) socket.destroy()
    await Promise.all(closed)
  }

  /** Resolves when streams deliver all events of this filter. For `*`, any stream is enough. */
  async streaming(filter: string): Promise<void> {
    await this.streamsFor(filter)
    // A program that listens has also read the members, but `membership()` first waits for the reply to `stats`.
    for (let check = 0; check < CHECKS_FOR_NEW_STREAM && [...this.clients].some(isAboutToStream); check++)
      await afterReading()
  }

  private async streamsFor(filter: string): Promise<void> {
    const isDeliveredBy = (streams: readonly Stream[]) =>
      filter.split(',').every((wanted) => streams.some((stream) => delivers(stream, wanted)))
    // An earlier test may have left streams open, because a client keeps a stream for a while after its last subscriber
    // has gone. So first wait a moment for new streams, and only then accept the streams that were open before.
    const before = this.streams
    for (let check = 0; check < CHECKS_FOR_NEW_STREAM; check++) {
      if (isDeliveredBy(this.streams.filter((stream) => !before.includes(stream)))) return
      await afterReading()
    }
    const cancelWarning = realTimeout(WARN_AFTER, () => this.warnOfWaiting(filter))
    while (!isDeliveredBy(this.streams)) await firstValueFrom(this.agent.streamOpened$)
    cancelWarning()
  }

  private warnOfWaiting(filter: string): void {
    if (!this.agent.running) return
    const open = this.streams.flatMap((stream) => (stream.filter === undefined ? [] : shown(stream.filter)))
    const state =
      open.length > 0
        ? `The open streams have the filters ${open.join(', ')}.`
        : `No stream is open. Does your program subscribe to one, and does it connect to ${this.host}:${this.port}?`
    warn(`streaming(${shown(filter)}) is still waiting after ${WARN_AFTER} ms. ${state}`)
  }

  private get streams(): Stream[] {
    return [...this.clients].filter(({ isOpen }) => isOpen).flatMap((client) => [...client.streams.values()])
  }

  private accept(socket: Socket): void {
    const client = new ConnectedClient(socket, this.faults, this.agent.options.authKey === '')
    new Session(this.agent, client, this.faults, this.requests$)
    this.clients.add(client)
    socket.once('close', () => this.clients.delete(client))
    this.agent.log.write('info', `agent.ipc: Accepted client: ${client.address}`)
  }
}

/** Whether a client has begun `membership` or `keepTags`, and has not opened their stream yet. */
function isAboutToStream({ isOpen, streams }: ConnectedClient): boolean {
  const filters = Array.from(streams.values(), ({ filter = '' }) => filter)
  return isOpen && filters.includes(NO_EVENTS) && !filters.some((filter) => OWN_FILTERS.includes(filter))
}

/** Whether a stream delivers the events of one entry of a filter. For `*`, any stream is enough, but no monitor. */
function delivers({ filter }: Stream, wanted: string): boolean {
  if (filter === undefined) return false
  if (wanted === '*') return true
  const [type = '', ...name] = wanted.split(':')
  return accepts(filter, type, name.join(':'))
}
