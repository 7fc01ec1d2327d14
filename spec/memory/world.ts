import { subscribe } from 'node:diagnostics_channel'
import type { Socket } from 'node:net'
import { Client } from '../../lib/client/client'
import { valueOf } from '../support/observe/values'
import { ManualClock } from '../support/time/manual-clock'

/**
 * A client with default settings and real sockets. Its clock stands still until a workload advances it, so nothing
 * times out by chance.
 */
export class World {
  readonly clock = new ManualClock()
  readonly client: Client
  /** While this is set, each attempt of this process to connect fails. */
  isRefusing = false
  readonly #sockets = new Set<Socket>()

  constructor(readonly address: { host: string; port: number }) {
    this.client = this.newClient()
    subscribe('net.client.socket', (message) => {
      const { socket } = message as { socket: Socket }
      socket.once('connect', () => socket.remotePort === address.port && this.#sockets.add(socket))
      socket.once('close', () => this.#sockets.delete(socket))
      const refuse = () => socket.destroy(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }))
      if (this.isRefusing) process.nextTick(refuse)
    })
  }

  /** It reconnects without a pause, at the next step of the clock. */
  newClient(): Client {
    return new Client(this.address, { clock: this.clock, random: () => 0 })
  }

  /** Ends the connections, and waits until the client has tried in vain to reconnect. */
  async disconnect(): Promise<void> {
    this.isRefusing = true
    for (const socket of this.#sockets) socket.destroy()
    while (this.client.lastError?.code !== 'ECONNREFUSED') await this.clock.step(0)
  }

  async reconnect(): Promise<void> {
    this.isRefusing = false
    while (this.client.lastError) await this.clock.step(0)
  }

  /** Lets time pass in which the client reads no reply, as if its agent were frozen. */
  async freezeFor(ms: number): Promise<void> {
    const sockets = [...this.#sockets]
    for (const socket of sockets) socket.pause()
    await this.clock.pass(ms)
    for (const socket of sockets) socket.resume()
  }

  /** Advances the clock until the promise has settled. */
  async passUntil<T>(promise: Promise<T>): Promise<T> {
    const outcome = { isSettled: false }
    void Promise.allSettled([promise]).then(() => (outcome.isSettled = true))
    while (!outcome.isSettled) await this.#step(50)
    return promise
  }

  async pass(seconds: number): Promise<void> {
    for (let passed = 0; passed < seconds; passed++) await this.#step(1_000)
  }

  /**
   * Each step ends with a command, so that the clock cannot run ahead of the agent. That also keeps the connection
   * open. If it were closed, some leaks would go with it.
   */
  async #step(ms: number): Promise<void> {
    const end = this.clock.now() + ms
    // A timer that fires late would look like a blocked process.
    while (this.clock.now() < end)
      await this.clock.step(Math.min(end - this.clock.now(), this.clock.due()[0] ?? Infinity))
    await valueOf(this.client.getCoordinate('nobody'))
  }
}
