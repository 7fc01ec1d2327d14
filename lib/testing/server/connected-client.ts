import type { Socket } from 'node:net'
import { Subject } from 'rxjs'
import { afterReading } from '../../support/next-turn'
import type { AgentFaults, Ending } from './faults'
import type { PendingQuery } from '../cluster/pending-query'

/** The agent drops events for a client that has more than this to read. */
const MAX_UNREAD_BYTES = 1024 * 1024

/** Marks a place in the unsent bytes at which the agent waits until the client has read. */
const PAUSE = new Uint8Array(0)

export type Seq = number | bigint

/** A stream of events or, if `filter` is `undefined`, a monitor of the log. */
export interface Stream {
  readonly filter: string | undefined
  readonly stop$: Subject<void>
}

/** What the agent knows about a connected client, and the queue of bytes for it. */
export class ConnectedClient {
  /** `host:port` */
  readonly address: string
  handshaken = false
  readonly streams = new Map<Seq, Stream>()
  /** The queries that the client has received. Their ids count from 1. */
  readonly queries: PendingQuery[] = []
  readonly closed$ = new Subject<void>()
  private readonly unsent: Uint8Array[] = []
  private sending: Promise<void> | undefined
  private isEnding = false

  constructor(
    readonly socket: Socket,
    private readonly faults: AgentFaults,
    public authenticated: boolean,
  ) {
    this.address = `${socket.remoteAddress ?? ''}:${socket.remotePort ?? ''}`
    socket.on('close', () => this.closed$.next())
    // Without a listener, a reset by the client would end the process. The event `close` follows in any case.
    socket.on('error', () => undefined)
  }

  /** Whether the agent still serves the client. */
  get isOpen(): boolean {
    return this.socket.writable && !this.isEnding
  }

  /** Whether the client reads so slowly that the agent drops events for it. */
  get isBehind(): boolean {
    return this.socket.writableLength > MAX_UNREAD_BYTES
  }

  send(bytes: Uint8Array): void {
    if (!this.isOpen) return
    this.unsent.push(bytes)
    this.sending ??= this.flush()
  }

  /** Lets the client read everything that has been sent so far, before it gets more. */
  pause(): void {
    this.send(PAUSE)
  }

  /** Resolves when all bytes have been passed to the operating system. */
  async drained(): Promise<void> {
    await this.sending
    if (this.socket.writable) await new Promise<void>((resolve) => this.socket.write('', () => resolve()))
  }

  /** Ends the connection after everything that is still to be sent. */
  async end(how: Ending): Promise<void> {
    if (this.isEnding) return
    this.isEnding = true
    await this.sending
    if (how === 'fin') this.socket.destroySoon()
    else {
      await afterReading() // A reset discards everything that the client has not read yet.
      this.reset()
    }
  }

  /** Ends the connection at once. */
  reset(): void {
    // `resetAndDestroy` never closes a socket that has been ended.
    if (this.socket.writableEnded) this.socket.destroy()
    else this.socket.resetAndDestroy()
  }

  /** Combines the bytes of several `send` calls into one write, or cuts them into pieces for `faults.split`. */
  private async flush(): Promise<void> {
    await Promise.resolve()
    while (this.unsent.length > 0 && this.socket.writable) {
      const pauseAt = this.unsent.indexOf(PAUSE)
      const bytes = Buffer.concat(this.unsent.splice(0, pauseAt < 0 ? Infinity : pauseAt + 1))
      const size = this.faults.bytesPerPiece ?? bytes.length
      for (let at = 0; at < bytes.length; at += size) {
        this.socket.write(bytes.subarray(at, at + size))
        if (size < bytes.length) await afterReading()
      }
      if (pauseAt >= 0) await afterReading()
    }
    this.sending = undefined
  }
}
