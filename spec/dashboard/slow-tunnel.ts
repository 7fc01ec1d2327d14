import type { Socket } from 'node:net'
import { proxyOf } from './proxy'

interface Congestion {
  /** It begins with the next chunk from the agent that contains this text. */
  at: string
  /** In ms. */
  duration: number
  /** For how many of these ms nothing gets through at first. Default: 0. */
  silence?: number
  /** Whether all connections wait in one queue, as in SSH. Otherwise only the one with that chunk is slow. */
  oneQueue: boolean
}

/** A tunnel that only lets a few of the agent's bytes through at a time while it is congested. */
export async function slowTunnelTo(agent: { host: string; port: number }) {
  const queue: { to: Socket; bytes: Buffer }[] = []
  let planned: (Congestion & { onEnd: (waiting: number) => void }) | undefined
  let isSlow: (to: Socket) => boolean = () => false
  let timer: NodeJS.Timeout | undefined

  function begin(
    { duration, silence = 0, oneQueue, onEnd }: NonNullable<typeof planned>,
    first: Socket,
  ): void {
    const start = Date.now()
    planned = undefined
    isSlow = (to) => oneQueue || to === first
    timer = setInterval(() => {
      if (Date.now() >= start + silence) trickle()
      if (Date.now() < start + duration) return
      clearInterval(timer)
      isSlow = () => false
      onEnd(new Set(queue.map(({ to }) => to)).size)
      for (const { to, bytes } of queue.splice(0)) to.write(bytes)
    }, 50)
  }

  function trickle(): void {
    const [first] = queue
    if (!first) return
    first.to.write(first.bytes.subarray(0, 10))
    first.bytes = first.bytes.subarray(10)
    if (first.bytes.length === 0) queue.shift()
  }

  const proxy = await proxyOf(agent, (chunk, to, isRequest) => {
    if (!isRequest && planned && chunk.includes(planned.at)) begin(planned, to)
    return !isRequest && isSlow(to) ? queue.push({ to, bytes: chunk }) : to.write(chunk)
  })
  return {
    ...proxy,
    /** Resolves at the end of the congestion, with the number of connections that were still waiting. */
    congest: (congestion: Congestion) => new Promise<number>((onEnd) => (planned = { ...congestion, onEnd })),
    [Symbol.dispose]: () => {
      clearInterval(timer)
      proxy[Symbol.dispose]()
    },
  }
}
