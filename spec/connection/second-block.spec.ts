import { observe } from '../support/observe/recording'
import { ready } from '../support/peers/ready'
import { ManualClock } from '../support/time/manual-clock'

/** A connection with a timeout of 500 ms, whose first command has got its reply after a block of this length. */
async function afterBlock(ms: number, clock = new ManualClock()) {
  const { peer, connection } = await ready({ timeout: 500 }, clock)
  const reply = async (): Promise<void> => {
    peer.reply(await peer.seqOf('event'))
    await clock.pass(0)
  }
  const first = observe(connection.event('first'))
  clock.block(ms)
  await clock.pass(0)
  await reply()
  expect(first.completed).toBe(true)
  return { clock, connection, peer, reply }
}

/** Node's timers count whole ms, so they can fire a little early. */
class EarlyClock extends ManualClock {
  override after(delay: number, callback: () => void) {
    return super.after(delay > 1 ? delay - 0.5 : delay, callback)
  }
}

describe('a command that begins while the timeout of an earlier one is extended', () => {
  it.each([
    [600, 600, 500],
    [600, 500, 400],
    [3_000, 2_400, 1_900],
    [3_000, 2_500, 2_000],
    [60_000, 60_000, 5_000],
  ])('after blocks of %d and %d ms, is extended by %d ms', async (first, second, extension) => {
    const { clock, connection } = await afterBlock(first)
    const event = observe(connection.event('second'))
    clock.block(second)
    await clock.pass(extension - 1)
    expect(event.ended).toBe(false)
    await clock.pass(1)
    expect(event.error).toMatchObject({ code: 'TIMEOUT' })
  })

  it('gets its reply after a block, and so do the next ones', async () => {
    const { clock, connection, reply } = await afterBlock(600)
    for (const name of ['second', 'third', 'fourth']) {
      const event = observe(connection.event(name))
      clock.block(600)
      await clock.pass(50)
      await reply()
      expect(event).toMatchObject({ completed: true, error: undefined })
    }
  })

  it('is extended only once', async () => {
    const { clock, connection } = await afterBlock(600)
    const event = observe(connection.event('second'))
    clock.block(600)
    await clock.pass(0)
    expect(event.ended).toBe(false)
    clock.block(600)
    await clock.pass(0)
    expect(event.error).toMatchObject({ code: 'TIMEOUT' })
  })

  it('times out at the end of that extension if there is no second block', async () => {
    const { clock, connection } = await afterBlock(3_000)
    const event = observe(connection.event('second'))
    await clock.pass(2_499)
    expect(event.ended).toBe(false)
    await clock.pass(1)
    expect(event.error).toMatchObject({ code: 'TIMEOUT' })
  })

  it('gets no second extension if it was overdue before the second block', async () => {
    const { clock, connection } = await afterBlock(3_000)
    const event = observe(connection.event('second'))
    await clock.pass(1_000)
    clock.block(3_000)
    await clock.pass(0)
    expect(event.error).toMatchObject({ code: 'TIMEOUT' })
  })

  it('also counts as overdue before the second block if the timer for its deadline has fired early', async () => {
    const { clock, connection } = await afterBlock(3_000, new EarlyClock())
    const event = observe(connection.event('second'))
    await clock.pass(499.5)
    expect(event.ended).toBe(false)
    clock.block(3_000)
    await clock.pass(0)
    expect(event.error).toMatchObject({ code: 'TIMEOUT' })
  })

  it('keeps its whole extension if a shorter third block follows', async () => {
    const { clock, connection } = await afterBlock(60_000)
    const event = observe(connection.event('second'))
    await clock.step(4_000) // Its timeout is 3,500 ms late, and is extended by as much.
    observe(connection.event('third'))
    await clock.step(600)
    await clock.pass(3_500 - 600 - 1)
    expect(event.ended).toBe(false)
    await clock.pass(1)
    expect(event.error).toMatchObject({ code: 'TIMEOUT' })
  })

  it('times out at the end of that extension if its own has ended earlier', async () => {
    const { clock, connection } = await afterBlock(3_000)
    const event = observe(connection.event('second'))
    await clock.step(600)
    await clock.step(1_900)
    expect(event.error).toMatchObject({ code: 'TIMEOUT' })
  })

  it('goes on after its own extension if it is a stream that the agent has accepted', async () => {
    const { clock, connection, peer } = await afterBlock(600)
    const stream = observe(connection.stream('user'))
    clock.block(600)
    await clock.pass(50)
    peer.reply(await peer.seqOf('stream'))
    await clock.pass(60_000)
    expect(stream.ended).toBe(false)
  })

  it('leaves no timer when the connection is closed', async () => {
    const { clock, connection } = await afterBlock(600)
    const event = observe(connection.event('second'))
    clock.block(600)
    await clock.pass(0)
    connection.close()
    expect(event.error).toMatchObject({ code: 'CLOSED' })
    expect(clock.due()).toEqual([])
  })
})
