import { observe } from '../support/observe/recording'
import { ready } from '../support/peers/ready'
import { ManualClock } from '../support/time/manual-clock'
import { turn } from '../support/time/turn'

/**
 * The timer of the handshake fires on time while a query and a command wait. Node reads the socket, and the process is
 * then blocked until after both deadlines.
 */
async function blockedAfterReading() {
  const clock = new ManualClock()
  const { peer, connection } = await ready({ timeout: 3_000 }, clock)
  await clock.pass(2_900)
  const query = observe(connection.query('load', '', { timeout: 1_000 }))
  const seq = await peer.seqOf('query')
  peer.reply(seq)
  const members = observe(connection.members())
  await clock.pass(99)
  clock.block(1)
  clock.fire()
  clock.block(4_000)
  await turn()
  return { query, members, answer: () => peer.reply(seq, { Type: 'response', From: 'a', Payload: null }) }
}

describe('if a block begins after the socket was read', () => {
  it('a query gets the answers of the next read, and then completes', async () => {
    const { query, answer } = await blockedAfterReading()
    answer()
    await turn()
    expect(query).toMatchObject({ values: [{ from: 'a' }], completed: true })
  })

  it('a command times out without waiting for that read', async () => {
    const { members } = await blockedAfterReading()
    expect(members.error).toMatchObject({ code: 'TIMEOUT' })
  })
})

it('a query that gets no last record completes in the turn after its timer if there is no block', async () => {
  const clock = new ManualClock()
  const { peer, connection } = await ready({}, clock)
  const query = observe(connection.query('load', '', { timeout: 1_000 }))
  peer.reply(await peer.seqOf('query'))
  await clock.pass(1_999)
  await clock.step(1)
  expect(query.completed).toBe(true)
})
