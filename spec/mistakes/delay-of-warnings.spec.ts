import { createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { opened } from '../support/agents/opened'
import { listening } from '../support/observe/recording'
import { recordWarnings } from '../support/observe/warnings'

/** Returns the warnings just before this delay has passed, and those at its end. Then restores the real timers. */
function warningsAround(delay: number): string[][] {
  using warnings = recordWarnings()
  const seen = [delay - 1, 1].map((ms) => (jest.advanceTimersByTime(ms), [...warnings.messages]))
  jest.useRealTimers()
  return seen
}

it('a change that is awaited and never subscribed causes its warning after a second', async () => {
  using client = createClient()
  jest.useFakeTimers()
  await Promise.resolve(client.event('deploy'))
  expect(warningsAround(1_000)).toEqual([[], [expect.stringMatching(/^event\(\) /)]])
})

it('an answer that is never subscribed causes its warning after 5 s', async () => {
  await using agent = await TestAgent.start()
  using connection = await opened(agent)
  using queries = await listening(connection, connection.stream('query:load'))
  void agent.query('load', '', { timeout: 60_000 })
  const query = await queries.find('the query')
  jest.useFakeTimers()
  query.respond('0.7')
  expect(warningsAround(5_000)).toEqual([[], [expect.stringMatching(/^respond\(\) /)]])
})
