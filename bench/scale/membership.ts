import { fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { createClient } from 'serfx'
import { expectThat, report } from './report'

const SECONDS = 30
const CHANGES_PER_SECOND = 100

/** Measures the processor time of `membership()`. The agent runs in another process, which is not counted. */
export async function membershipUnderChurn(): Promise<void> {
  for (const [count, script, percent] of [
    [1_000, '', 10],
    [10_000, '', 10],
    [1_000, '*:', 2],
    [10_000, '*:', 2],
  ] as const) {
    const agent = fork(join(__dirname, 'agent-process.ts'), [count, CHANGES_PER_SECOND, script].map(String))
    const [port] = (await once(agent, 'message')) as [number]
    const client = createClient({ host: '127.0.0.1', port, authKey: '' })
    let maps = 0
    client.membership().subscribe(() => maps++)
    while (maps === 0) await wait(10)
    await wait(2_000) // The first lists are read by code that is not compiled yet.
    const before = { cpu: process.cpuUsage(), time: performance.now(), maps }
    await wait(SECONDS * 1_000)
    const { user, system } = process.cpuUsage(before.cpu)
    const share = (user + system) / 1_000 / (performance.now() - before.time)
    const rate = (maps - before.maps) / SECONDS
    client.close()
    agent.kill()
    const size = count.toLocaleString('en') + (script ? ' beside a script' : '')
    const what = `membership of ${size}, ${CHANGES_PER_SECOND} changes a second`
    report(what, `${(100 * share).toFixed(1)} % of a core, ${rate.toFixed(1)} maps a second`)
    expectThat(`${what}: at most ${percent} % of a core`, 100 * share <= percent)
  }
}
