import { firstValueFrom } from 'rxjs'
import { connect } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { heapMegabytes } from '../support/heap'
import { expectThat, report } from './report'

const EVENTS = 1_000_000
/** How many events are fired before the client must have read them. An agent drops events when more than 512 wait. */
const BURST = 500
const MAX_GROWTH = 20

/** A million events over one stream: none is lost, and no memory is kept. */
export async function manyEvents(): Promise<void> {
  const agent = await TestAgent.start()
  try {
    const connection = await firstValueFrom(connect({ host: agent.host, port: agent.port, authKey: '' }))
    let received = 0
    let inOrder = true
    const streaming = connection.stream('user').subscribe(({ ltime }) => {
      received++
      inOrder &&= ltime === received
    })
    await agent.streaming('user')
    const fire = async (count: number) => {
      for (let fired = 0; fired < count; fired += BURST) {
        for (let index = 0; index < BURST; index++) agent.userEvent('tick', 'payload')
        await agent.drained()
      }
    }
    const arrived = async (count: number) => {
      while (received < count) await new Promise((resolve) => setTimeout(resolve, 1))
    }

    const warmUp = 50_000
    await fire(warmUp)
    await arrived(warmUp)
    const before = heapMegabytes()
    const start = performance.now()
    await fire(EVENTS)
    await arrived(warmUp + EVENTS)
    const seconds = (performance.now() - start) / 1_000
    const growth = heapMegabytes() - before
    report('1,000,000 events: streamed, decoded and delivered in', `${seconds.toFixed(1)} s`)
    report('1,000,000 events: rate', `${Math.round(EVENTS / seconds).toLocaleString('en')} a second`)
    report('1,000,000 events: heap after minus before', `${growth.toFixed(1)} MB`)
    expectThat('none was lost, and all came in order', received === warmUp + EVENTS && inOrder)
    expectThat(`the heap grows by less than ${MAX_GROWTH} MB`, growth < MAX_GROWTH)
    streaming.unsubscribe()
    connection.close()
  } finally {
    await agent.stop()
  }
}
