import { type Observable, Subject, type Subscription } from 'rxjs'
import { addressOf } from '../../support/address'
import type { Channel } from '../../connection/channel'
import type { Clock, Timer } from '../../support/clock'
import { timeoutOf } from '../../connection/connection-options'
import { traceConnection } from '../../connection/tracing'
import type { SerfError } from '../../errors'
import type { Call } from '../../protocol/call'
import { Backoff } from './backoff'
import { retriesFailed } from '../client-errors'
import type { ResolvedClientOptions } from '../client-options'
import { connectInTurn, rejectsKey } from './connect-in-turn'
import { ConnectionUsers } from './connection-users'
import { watchForSilence } from './liveness'
import { OwedAnswers } from '../ending/owed-answers'
import { type ClientStatus, StatusMachine } from '../status'

/** Time and randomness, passed in so that specs can control them. */
export interface Runtime {
  readonly clock: Clock
  /** From 0 to below 1. */
  readonly random: () => number
}

/** A call that waits for the connection. Its wait ends with one of these methods, or with `stopWaiting`. */
export interface Waiter {
  onConnected(channel: Channel): void
  /** The client has given up connecting, or was closed. */
  fail(error: SerfError): void
  /** The call has timed out before it was sent. */
  expire(): void
}

/**
 * The connection that all calls of a client share. It connects when the first call waits for it, and again after each
 * loss. After each failure it pauses, for longer each time. It is closed when nobody has used it for a minute.
 */
export class SharedConnection {
  private readonly statusMachine = new StatusMachine()
  readonly status$ = this.statusMachine.status$
  /** The addresses of the agents, each as `host:port`. */
  readonly addresses: readonly string[]
  /** All addresses as one text, for messages. */
  readonly addressText: string
  /** Emits after each reconnect, once all waiting calls have been sent. */
  readonly reconnected$ = new Subject<void>()
  /** Errors when the client is closed. */
  readonly closed$ = new Subject<never>()
  readonly users: ConnectionUsers
  /** The answers that this client owes to queries. `drain()` waits for them. */
  readonly owedAnswers: OwedAnswers
  /** The connection, while there is one. */
  channel: Channel | undefined
  /** Why there is no connection. */
  lastError: SerfError | undefined
  /** Why nothing will ever be sent again: the client was closed, or the agent has rejected the RPC auth key. */
  finalError: SerfError | undefined
  /** The calls that wait, each with the timer that ends its wait. */
  private readonly waiting = new Map<Waiter, Timer | undefined>()
  private readonly connectOnce$: Observable<Channel>
  private readonly backoff: Backoff
  private connecting: Subscription | undefined
  /** The timer of the pause after each failure. At its end, the client connects again if a call waits. */
  private pause: Timer | undefined
  private everConnected = false
  /** Whether the connection was lost, and the client still tries to reconnect. */
  private lost = false
  /** How many attempts there have been since the connection was lost or the first attempt failed. */
  private retries = 0

  constructor(
    private readonly options: ResolvedClientOptions,
    private readonly runtime: Runtime,
  ) {
    const { backoff, connections } = options
    this.addresses = connections.map(({ address }) => addressOf(address))
    this.addressText = this.addresses.join(', ')
    this.users = new ConnectionUsers(runtime.clock, () => {
      if (this.status === 'ready') this.disconnect('idle')
    })
    this.owedAnswers = new OwedAnswers(this.users, runtime.clock)
    this.connectOnce$ = connectInTurn(connections, runtime.clock)
    // With a longer pause, waiting commands could time out although the agent is back.
    const maxDelay = Math.min(backoff.maxDelay, connections[0].timeout / 3 || Infinity)
    this.backoff = new Backoff({ ...backoff, maxDelay }, runtime.random)
  }

  /** The address of the connected agent, or else all addresses. */
  get address(): string {
    return this.channel?.address ?? this.addressText
  }

  get status(): ClientStatus {
    return this.statusMachine.current
  }

  /** Whether there has been no connection yet, and calls wait for the first one. */
  get awaitsFirst(): boolean {
    return this.options.waitOnFirstConnect && !this.everConnected && !this.finalError
  }

  get reconnects(): boolean {
    return this.options.maxRetries > 0
  }

  /** How long the reply to a call may take, in ms; 0 is no limit. */
  timeoutOf(call: Call<unknown>): number {
    // All addresses have the same timeout.
    return timeoutOf(call, this.options.connections[0])
  }

  /** Waits until there is a connection, for no more than `timeout` ms; 0 is no limit. */
  wait(waiter: Waiter, timeout: number): void {
    const expire = (): void => {
      this.waiting.delete(waiter)
      waiter.expire()
    }
    this.waiting.set(waiter, timeout === 0 ? undefined : this.runtime.clock.after(timeout, expire))
    if (this.status !== 'idle') return
    this.moveTo('connecting')
    this.connect()
  }

  stopWaiting(waiter: Waiter): void {
    this.waiting.get(waiter)?.cancel()
    this.waiting.delete(waiter)
  }

  /** From now on, ends this connection if it dies without a sign. */
  watchForSilence(channel: Channel): void {
    watchForSilence(channel, this.options.heartbeat, this.runtime.clock)
  }

  /** @param reason The error of all calls that wait for a connection or a reply, and of all later calls. */
  close(reason: SerfError): void {
    if (this.status === 'closed') return
    this.finalError = reason
    this.connecting?.unsubscribe()
    this.pause?.cancel()
    this.users.close()
    const waiting = this.endWaits()
    this.disconnect('closed')
    for (const waiter of waiting) waiter.fail(reason)
    this.closed$.error(reason)
    this.reconnected$.complete()
  }

  private connect(): void {
    // After a pause, its timer calls `connect` again. A subscriber of `status$` may have closed the client.
    if (this.pause || this.status === 'closed') return
    this.connecting = this.connectOnce$.subscribe({
      next: (channel) => this.onConnected(channel),
      error: (error: unknown) => this.retryOrGiveUp(error as SerfError),
    })
  }

  private onConnected(channel: Channel): void {
    this.everConnected = true
    this.retries = 0
    this.lastError = undefined
    this.backoff.onConnected(this.runtime.clock.now())
    channel.onEnd = (reason) => {
      if (channel === this.channel) this.onLoss(reason)
    }
    channel.beginAnswer = (query) => this.owedAnswers.beginAnswer(query)
    this.channel = channel
    this.watchForSilence(channel)
    this.moveTo('ready')
    for (const waiter of this.waiting.keys()) {
      // The connection may be lost while a waiter uses it. The other waiters then wait for the next connection.
      if (this.channel !== channel) return
      this.stopWaiting(waiter)
      waiter.onConnected(channel)
    }
    this.users.startUnusedTimer()
    if (!this.lost) return
    this.lost = false
    this.reconnected$.next()
  }

  private onLoss(reason: SerfError): void {
    this.lost = true
    this.channel = undefined
    this.backoff.onLoss(this.runtime.clock.now())
    this.retryOrGiveUp(reason)
  }

  /** Called when the connection is lost, and when an attempt to connect has failed. */
  private retryOrGiveUp(error: SerfError): void {
    const { maxRetries, waitOnFirstConnect } = this.options
    this.lastError = error
    this.pause = this.runtime.clock.after(this.backoff.nextPause(), () => {
      this.pause = undefined
      if (this.status !== 'idle') this.connect()
    })
    if (rejectsKey(error)) this.finalError = error
    // By default, a client does not retry its first connection, so that a wrong address is noticed at once.
    const limit = this.everConnected || waitOnFirstConnect ? maxRetries : 0
    if (this.finalError || limit === 0) this.giveUp(error)
    else if (this.retries === limit) this.giveUp(retriesFailed(this.addressText, limit, error))
    else {
      this.retries++
      this.moveTo('reconnecting', error)
    }
  }

  /** Fails the waiting calls last, because a subscriber may subscribe again at once, and the client then connects. */
  private giveUp(error: SerfError): void {
    const waiting = this.endWaits()
    this.retries = 0
    this.lost = false
    this.moveTo('idle', error)
    for (const waiter of waiting) waiter.fail(error)
  }

  /** Ends the wait of all calls, and returns these calls. */
  private endWaits(): readonly Waiter[] {
    const waiting = [...this.waiting.keys()]
    for (const waiter of waiting) this.stopWaiting(waiter)
    return waiting
  }

  private disconnect(status: 'idle' | 'closed'): void {
    const { channel } = this
    this.channel = undefined
    this.moveTo(status)
    channel?.close()
  }

  private moveTo(status: ClientStatus, error?: SerfError): void {
    if (status === this.status) return
    const { addresses } = this
    traceConnection(error === undefined ? { addresses, status } : { addresses, status, error })
    this.statusMachine.transition(status)
  }
}
