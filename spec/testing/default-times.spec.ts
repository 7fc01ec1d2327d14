import { filter, firstValueFrom } from 'rxjs'
import { TestAgent } from 'serfx/testing'
import { opened } from '../support/agents/opened'
import { observe } from '../support/observe/recording'

describe('by default, a TestAgent', () => {
  let agent: TestAgent
  beforeEach(async () => {
    agent = await TestAgent.start({ members: [{ name: 'db-1' }] })
    jest.useFakeTimers()
  })
  afterEach(async () => {
    await agent.stop()
    jest.useRealTimers()
  })

  /** Advances the clock until the condition holds, and returns how many ms that took. */
  async function timeUntil(condition: () => boolean, eachMs = (): unknown => undefined): Promise<number> {
    let ms = 0
    for (; !condition() && ms < 1_000; ms++) {
      eachMs()
      await jest.advanceTimersByTimeAsync(1)
    }
    return ms
  }

  it.each([
    ['after 10 ms without a new one', false, 10],
    ['after 30 ms if new ones keep coming', true, 30],
  ])('delivers a coalesced event %s', async (_, keepsComing, ms) => {
    const handler = jest.fn()
    agent.onUserEvent('deploy', handler)
    const fire = () => agent.userEvent('deploy', 'v1', { coalesce: true })
    fire()
    const isDelivered = () => handler.mock.calls.length > 0
    expect(await timeUntil(isDelivered, () => keepsComing && fire())).toBe(ms)
  })

  it('takes 100 ms to leave', async () => {
    using connection = await opened(agent)
    const arrived = firstValueFrom(agent.requests$.pipe(filter(({ command }) => command === 'leave')))
    observe(connection.leave())
    await arrived
    expect(await timeUntil(() => agent.members[0]?.status !== 'alive')).toBe(100)
  })
})
