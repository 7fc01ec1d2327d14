// The times that the dashboard's README promises. The specs record each delay, or control the clock.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import timers from 'node:timers/promises'
import { TestAgent } from 'serfx/testing'
import { keepSaving } from '../../examples/dashboard/server/history-file'
import { failOnSilence, watchedSocket } from '../../examples/dashboard/server/liveness'
import { visitLog } from '../../examples/dashboard/server/visit-log'
import { observe } from '../support/observe/recording'
import { runFolder } from '../support/run/run-folder'
import { marbles } from '../support/time/marbles'
import { until } from '../support/time/until'
import { connected } from './dashboard'

afterEach(() => jest.useRealTimers().restoreAllMocks())

it('saves the history every 10 s', () => {
  jest.useFakeTimers()
  const file = join(runFolder(), 'intervals.jsonl')
  const { stop } = keepSaving(file, () => ({ events: [], members: [] }))
  const isSavedAfter = (ms: number) => (jest.advanceTimersByTime(ms), existsSync(file))
  expect([9_999, 1].map(isSavedAfter)).toEqual([false, true])
  stop()
})

it('answers a page twice a second', async () => {
  await using agent = await TestAgent.start()
  await using dashboard = await connected(agent)
  const pauses = jest.spyOn(timers, 'setTimeout')
  await (await fetch(`${dashboard.url}state?since=1`)).text()
  expect(pauses.mock.calls).toEqual([[500]])
})

it('fetches the log every second, and sooner after new lines', async () => {
  await using agent = await TestAgent.start()
  const intervals = jest.spyOn(globalThis, 'setInterval') // RxJS's timers use it.
  using visits = observe(visitLog({ port: agent.port, authKey: '' }))
  const pauses = () => intervals.mock.calls.map(([, delay]) => delay).filter((delay) => delay !== 100)
  await until('a visit has found nothing new', () => new Set(pauses()).size === 2)
  expect([[...new Set(pauses())], visits.error]).toEqual([[400, 1_000], undefined])
})

it('takes an agent for down after 4 s of silence', () => {
  marbles(({ cold, expectObservable }) => {
    const socket = { ...watchedSocket(), read$: cold('a 3s a', { a: undefined }) }
    expectObservable(failOnSilence(socket)).toBe('7001ms #', {}, expect.objectContaining({ code: 'TIMEOUT' }))
  })
})
