import type { UserEvent } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { FloodLosses } from '../../examples/dashboard/server/flood-losses'
import { turn } from '../support/time/turn'
import { until } from '../support/time/until'
import { dashboardOf } from './dashboard'
import { needs } from '../support/run/needs'

afterEach(() => jest.useRealTimers())

const events = (from: number, to: number, fields: object = {}) =>
  Array.from(
    { length: to - from + 1 },
    (_, index) => ({ type: 'user', ltime: from + index, coalesce: false, ...fields }) as UserEvent,
  )

// Windows can buffer a write of any size, so the flood would not fill the socket.
needs('unix').it('the dashboard shows a gap if a flood loses events, and the log has moved on', async () => {
  await using agent = await TestAgent.start({ userEventSizeLimit: 100_000 })
  await using dashboard = await dashboardOf(agent)
  const { cluster } = dashboard
  // Events that come before the dashboard is ready count as old.
  await until('the agent', () => cluster.state.connection.status === 'ready')
  await agent.streaming('user')
  const flood = (count: number, payload = '') => {
    for (let index = 0; index < count; index++) agent.userEvent('purge', payload, { coalesce: false })
  }
  // These fill the socket, so the agent drops those of the next turn.
  flood(300, 'x'.repeat(90_000))
  flood(1_000)
  await turn()
  flood(1_000)
  for (let count = 0; count < 512; count++) agent.log(`agent: line ${count}`)
  await agent.drained()
  agent.userEvent('last', '', { coalesce: false })
  await until('the last event', () => cluster.state.events.some(({ names }) => names[0] === 'last'))
  expect(cluster.state.log.filter(({ line }) => line.includes('Dropping'))).toEqual([])
  expect(Object.fromEntries(cluster.eventTotals)).toMatchObject({ user: 1_301, gap: 1 })
})

it.each([
  ['a hole in a flood', true, events(1, 600), events(700, 1_300)],
  ['a whole flood', false, events(1, 600), events(601, 1_300)],
  ['a flood in another order', false, events(1, 600).reverse(), events(601, 1_300).reverse()],
  ['a hole that late events can still fill', false, events(1, 600), events(700, 1_000)],
  ['one ltime that a coalesced event has taken', false, events(1, 600), events(602, 1_300)],
  ['a hole among too few events to fill the queue', false, events(1, 100), events(1_700, 1_800)],
  ['a hole among coalesced events', false, events(1, 600), events(700, 1_300, { coalesce: true })],
  ['a hole among queries', false, events(1, 600), events(700, 1_300, { type: 'query' })],
])('%s counts as a loss: %s', (_, isLoss, first, second) => {
  jest.useFakeTimers()
  const losses = new FloodLosses()
  expect([losses.add(first), losses.add(second)]).toEqual([false, isLoss])
})

it('a hole between two floods is no loss', () => {
  jest.useFakeTimers()
  const losses = new FloodLosses()
  losses.add(events(1, 600))
  jest.advanceTimersByTime(2_000)
  expect(losses.add(events(700, 1_300))).toBe(false)
})

it('a late event does not make a hole of those that came long before it', () => {
  jest.useFakeTimers()
  const losses = new FloodLosses()
  losses.add(events(2, 400))
  jest.advanceTimersByTime(2_000)
  expect(losses.add([...events(1, 1), ...events(401, 1_300)])).toBe(false)
})
