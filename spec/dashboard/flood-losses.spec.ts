import type { UserEvent } from 'serfx'
import { FloodLosses } from '../../examples/dashboard/server/flood-losses'

const events = (from: number, to: number, fields: object = {}) =>
  Array.from(
    { length: to - from + 1 },
    (_, index) => ({ type: 'user', ltime: from + index, coalesce: false, ...fields }) as UserEvent,
  )

beforeEach(() => jest.useFakeTimers())
afterEach(() => jest.useRealTimers())

it.each([
  ['a hole in a flood', true, events(1, 600), events(700, 800)],
  ['a whole flood', false, events(1, 600), events(601, 900)],
  ['a flood in another order', false, events(1, 600).reverse(), events(601, 900).reverse()],
  ['one ltime that a coalesced event has taken', false, events(1, 600), events(602, 900)],
  ['a hole among too few events to fill the queue', false, events(1, 100), events(700, 800)],
  ['a hole among coalesced events', false, events(1, 600), events(700, 800, { coalesce: true })],
  ['a hole among queries', false, events(1, 600), events(700, 800, { type: 'query' })],
])('%s counts as a loss: %s', (_, isLoss, first, second) => {
  const losses = new FloodLosses()
  expect([losses.add(first), losses.add(second)]).toEqual([false, isLoss])
})

it('a hole between two floods is no loss', () => {
  const losses = new FloodLosses()
  losses.add(events(1, 600))
  jest.advanceTimersByTime(2_000)
  expect(losses.add(events(700, 1_300))).toBe(false)
})
