import { filter, Subject, take } from 'rxjs'
import { afterReading } from '../../lib/support/next-turn'
import { valueOf } from '../support/observe/values'
import { proxyOf } from './proxy'

/** A link on which the spec decides when a round trip ends. It holds back only the requests. */
export async function farLinkTo(agent: { host: string; port: number }) {
  const fromAgent$ = new Subject<Buffer>()
  const held: (() => void)[] = []
  let isHolding = false
  const proxy = await proxyOf(agent, (chunk, to, isRequest) => {
    if (isRequest && isHolding) held.push(() => to.write(chunk))
    else to.write(chunk)
    if (!isRequest) fromAgent$.next(chunk)
  })
  const endRoundTrip = () => held.splice(0).forEach((send) => send())
  return {
    ...proxy,
    hold: () => (isHolding = true),
    /** Sends the requests that are waiting. Later ones are held again. */
    endRoundTrip,
    stopHolding() {
      isHolding = false
      endRoundTrip()
    },
    /** Resolves when the next chunk with this text has come through from the agent. */
    async delivered(text: string) {
      const chunks$ = fromAgent$.pipe(filter((chunk) => chunk.includes(text)))
      await valueOf(chunks$.pipe(take(1)))
      await afterReading()
    },
  }
}
