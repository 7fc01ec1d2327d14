import type { Socket } from 'node:net'
import { proxyOf } from './proxy'

/** In ms. This is more than the 4 s of silence after which an agent is down, and less than the timeout of a command. */
const CONGESTION = 6_000

/**
 * A tunnel with one queue for the replies of all connections, as in SSH. After `congestAt(text)`, the next chunk with
 * that text begins a congestion, during which the queue only lets a few bytes through at a time.
 */
export async function slowTunnelTo(agent: { host: string; port: number }) {
  const queue: { to: Socket; bytes: Buffer }[] = []
  let planned: { text: string; onEnd: (waiting: number) => void } | undefined
  let timer: NodeJS.Timeout | undefined

  function congest(onEnd: (waiting: number) => void): void {
    const end = Date.now() + CONGESTION
    timer = setInterval(() => {
      trickle()
      if (Date.now() < end) return
      clearInterval(timer)
      timer = undefined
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
    if (!isRequest && planned && chunk.includes(planned.text)) {
      congest(planned.onEnd)
      planned = undefined
    }
    return timer && !isRequest ? queue.push({ to, bytes: chunk }) : to.write(chunk)
  })
  return {
    ...proxy,
    /** Resolves at the end of the congestion, with the number of connections that were still waiting. */
    congestAt: (text: string) => new Promise<number>((onEnd) => (planned = { text, onEnd })),
  }
}
