import { type Observable, Subject } from 'rxjs'
import { createClient, respond } from 'serfx'
import type { Dashboard } from '../../examples/dashboard/server/dashboard'
import { SerfAgent } from '../support/agents/serf-agent'
import { valueOf, valuesOf } from '../support/observe/values'
import { until } from '../support/time/until'
import { API, connected, gapsOf, post, userEventsOf } from './dashboard'
import { farLinkTo } from './far-link'
import { proxyOf } from './proxy'

describe('with ten events a second and a round trip of 2 s, the dashboard', () => {
  const EVENTS_PER_ROUND_TRIP = 20
  /** The last events of a round trip may not be read until the next one. */
  const STRAGGLERS = 5

  // RxJS schedules with `setInterval`. That clock runs as usual, but also jumps by 100 ms after each event.
  beforeEach(() =>
    jest.useFakeTimers({
      advanceTimers: true,
      doNotFake: [
        ...(['Date', 'hrtime', 'performance', 'nextTick', 'queueMicrotask'] as const),
        ...(['setTimeout', 'clearTimeout', 'setImmediate', 'clearImmediate'] as const),
      ],
    }),
  )
  afterEach(() => jest.useRealTimers())

  // jest does not stop a spec that has timed out.
  let running: AbortController
  beforeEach(() => (running = new AbortController()))
  afterEach(() => running.abort())

  /** Returns the names that it has sent, and the largest number that were still missing at the end of a round trip. */
  async function flow(
    { cluster }: Dashboard,
    link: Awaited<ReturnType<typeof farLinkTo>>,
    roundTrips: number,
    send: (name: string, index: number) => Observable<unknown>,
  ) {
    const { signal } = running
    const counted = () => (cluster.eventTotals.get('user') ?? 0) + (cluster.eventTotals.get('query') ?? 0)
    const sent: string[] = []
    let mostMissing = 0
    link.hold()
    for (let trip = 0; trip < roundTrips; trip++) {
      const before = counted()
      for (let index = 0; index < EVENTS_PER_ROUND_TRIP; index++) {
        const name = `purge-${sent.length}`
        await Promise.all([link.delivered(name), valuesOf(send(name, index))])
        signal.throwIfAborted()
        sent.push(name)
        jest.advanceTimersByTime(100)
      }
      link.endRoundTrip()
      await until('further events', () => counted() > before)
      mostMissing = Math.max(mostMissing, sent.length - counted())
    }
    link.stopHolding()
    await until('all events', () => counted() >= sent.length)
    return { sent, mostMissing }
  }

  it('shows events and queries by the end of the next round trip, in order', async () => {
    await using agent = await SerfAgent.start({ name: API })
    using client = createClient({ host: agent.host, port: agent.port })
    using link = await farLinkTo(agent)
    await using dashboard = await connected(link)

    const { sent, mostMissing } = await flow(dashboard, link, 5, (name, index) =>
      index % 4 === 0 ? client.query(name, '', { timeout: 20 }) : client.event(name, '', { coalesce: false }),
    )
    expect(mostMissing).toBeLessThanOrEqual(EVENTS_PER_ROUND_TRIP + STRAGGLERS)
    expect(dashboard.cluster.state.events.flatMap(({ names }) => names).reverse()).toEqual(sent)
  })

  // If each batch left an entry in the queue of `concatMap`, the stack would overflow in the pause. That needs
  // thousands of events, which can take minutes on a busy machine.
  it('still shows events after ten minutes of them and a pause', async () => {
    await using agent = await SerfAgent.start({ name: API })
    using client = createClient({ host: agent.host, port: agent.port })
    using link = await farLinkTo(agent)
    await using dashboard = await connected(link)
    const send = (name: string) => client.event(name, '', { coalesce: false })

    const { sent, mostMissing } = await flow(dashboard, link, 300, send)
    expect(mostMissing).toBeLessThanOrEqual(EVENTS_PER_ROUND_TRIP + STRAGGLERS)
    await valueOf(send('afterwards'))
    await until('the event after the pause', () => userEventsOf(dashboard) > sent.length)
    expect([userEventsOf(dashboard), gapsOf(dashboard)]).toEqual([sent.length + 1, []])
  }, 600_000)
})

it("a query's countdown begins when it is sent, and does not restart at a response", async () => {
  const timeout = 30_000
  const tags = { role: 'api' }
  await using agent = await SerfAgent.start({ name: API, config: { tags } })
  using client = createClient({ host: agent.host, port: agent.port })
  const answer$ = new Subject<string>()
  client
    .stream('query:load')
    .pipe(respond(() => answer$))
    .subscribe()
  let held: { at: number; send: () => void } | undefined
  // The last request before a query asks for the members that it will go to.
  using proxy = await proxyOf(agent, (chunk, to, isRequest) => {
    if (isRequest && chunk.includes('members-filtered'))
      held = { at: Date.now(), send: () => to.write(chunk) }
    else to.write(chunk)
  })
  await using dashboard = await connected(proxy, { allow: ['query'] })
  const query = () => dashboard.cluster.state.queries[0]

  const posted = post(`${dashboard.url}query`, { name: 'load', payload: '', filterNodes: [], tags, timeout })
  const { at, send } = await until('the request for the members', () => held)
  await until('a later time', () => Date.now() > at)
  send()
  expect((await posted).status).toBe(204)
  const { deadline } = await until('the query', query)
  expect(deadline - timeout).toBeGreaterThan(at)
  expect(deadline - timeout).toBeLessThanOrEqual(Date.now())

  await until('the node has the query', () => answer$.observed)
  answer$.next('0.3')
  await until('the response', () => query()?.responses.length === 1)
  expect(query()?.deadline).toBe(deadline)
})
