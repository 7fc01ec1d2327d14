/** Work whose cost must grow no faster than its size. Each figure is a ratio of this process's processor time. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { promisify } from 'node:util'
import {
  catchError,
  firstValueFrom,
  lastValueFrom,
  mergeMap,
  type Observable,
  of,
  range,
  takeUntil,
} from 'rxjs'
import { type Client, Connection, createClient } from 'serfx'
import { expectThat, report } from './report'

type Work = () => unknown

export async function costGrowsWithWork(): Promise<void> {
  await withClient(1, 0, async (client) => {
    const stream$ = client.stream('user').pipe(takeUntil(client.draining$))
    for (const [what, shared$] of Object.entries<Observable<unknown>>({
      stream: stream$,
      membership: client.membership(),
    })) {
      const kept = shared$.subscribe()
      await firstValueFrom(client.stats())
      await compare(
        `30,000 subscribers of one ${what} to 3,000`,
        30,
        comeAndGo(shared$, 30_000),
        comeAndGo(shared$, 3_000),
      )
      kept.unsubscribe()
    }
  })
  await withClient(9_999, 0, async ({ gather, query, queryProgress }) => {
    const trickling = ['trickle', '5000', { timeout: 30_000 }] as const
    const plain = () => lastValueFrom(query('trickle', '5000', { timeout: 30_000, until: 'everyone' }))
    const what = 'to query, 10,000 answers in 5 s'
    await compare(`queryProgress ${what}`, 2.5, () => lastValueFrom(queryProgress(...trickling)), plain)
    await compare(`gather ${what}`, 2.5, () => lastValueFrom(gather(...trickling)), plain)
  })
  for (const changes of [0, 100])
    await withClient(10_000, changes, async ({ lookup, members }) => {
      const found = nowAndThen(() => promisify(lookup)('node-7.node.serf'))
      const listed = nowAndThen(() => firstValueFrom(members()))
      await compare(
        `lookup to members(), 10,000 members, ${changes} changes a second`,
        changes ? 5 : 2,
        found,
        listed,
      )
    })
  await compare('10,000 commands that time out together to 1,000', 20, timingOut(10_000), timingOut(1_000))
}

const comeAndGo =
  (shared$: Observable<unknown>, count: number): Work =>
  () => {
    const subscriptions = Array.from({ length: count }, () => shared$.subscribe())
    for (const subscription of subscriptions) subscription.unsubscribe()
  }

/** The pause is longer than the second for which a client keeps its members up to date after a lookup. */
const nowAndThen =
  (work: Work): Work =>
  async () => {
    for (let count = 0; count < 4; count++) await Promise.all([work(), wait(1_500)])
  }

const timingOut =
  (count: number): Work =>
  async () => {
    const silent = createServer((socket) => socket.resume()).listen(0, '127.0.0.1')
    await once(silent, 'listening')
    const { port } = silent.address() as AddressInfo
    using connection = new Connection({ host: '127.0.0.1', port, authKey: '', timeout: 300 })
    await lastValueFrom(
      range(0, count).pipe(mergeMap(() => connection.stats().pipe(catchError(() => of(0))))),
    )
    silent.close()
  }

/**
 * The two take turns for at least three rounds and three seconds. Short work needs many rounds, because its time
 * depends on whether the garbage collector happens to run.
 */
async function compare(what: string, limit: number, work: Work, baseline: Work): Promise<void> {
  const end = performance.now() + 3_000
  let [workTime, baselineTime] = [0, 0]
  for (let round = 0; round < 3 || performance.now() < end; round++) {
    workTime += await processorTime(work)
    baselineTime += await processorTime(baseline)
  }
  const ratio = workTime / baselineTime
  report(what, `${ratio.toFixed(1)} times`)
  expectThat(`${what}: at most ${limit} times`, ratio <= limit)
}

async function processorTime(work: Work): Promise<number> {
  const before = process.cpuUsage()
  await work()
  const { user, system } = process.cpuUsage(before)
  return user + system
}

/** The agent runs in another process, which is not counted. */
async function withClient(
  members: number,
  changesPerSecond: number,
  use: (client: Client) => Promise<void>,
): Promise<void> {
  const agent = fork(join(__dirname, 'agent-process.ts'), [String(members), String(changesPerSecond)])
  try {
    const [port] = (await once(agent, 'message')) as [number]
    using client = createClient({ host: '127.0.0.1', port, authKey: '' })
    await use(client)
  } finally {
    agent.kill()
  }
}
