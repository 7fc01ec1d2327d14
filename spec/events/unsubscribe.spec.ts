import type { Observable } from 'rxjs'
import { type Connection, ProtocolError, TimeoutError } from 'serfx'
import { agentKinds } from '../support/agents/agents'
import { opened } from '../support/agents/opened'
import { listening, observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { expectUsable, ready } from '../support/peers/ready'
import { ManualClock } from '../support/time/manual-clock'
import { settle } from '../support/time/settle'
import { until } from '../support/time/until'
import { frame, header, type Packable } from '../support/wire/pack'
import { userEvent } from '../support/wire/wire-records'

describe.each(agentKinds)('a stream that is unsubscribed, on $kind', ({ start }) => {
  it('ends at the agent; other streams go on, and its queries can still be answered', async () => {
    await using agent = await start()
    using connection = await opened(agent)
    using other = await opened(agent)
    using frames = observe(connection.frames$)
    const stopped = await listening(connection, connection.stream(['user', 'query:asked']))
    using goesOn = await listening(connection, connection.stream('user'))
    using answers = observe(other.query('asked', undefined, { timeout: 60_000, until: 'everyone' }))
    const query = await stopped.find('the query', (event) => event.type === 'query')

    stopped.unsubscribe()
    await valueOf(connection.stats())
    await valueOf(other.event('after'))
    await goesOn.find('the event after', ({ name }) => name === 'after')
    await valueOf(connection.stats())
    if (query.type === 'query') await valueOf(query.respond('late'))

    const isEvent = (body: unknown) => (body as { Event?: string } | undefined)?.Event === 'user'
    expect(frames.values.filter(({ body }) => isEvent(body))).toHaveLength(1)
    await answers.ends()
    expect(answers.values).toMatchObject([{ from: agent.name, text: 'late' }])
  })
})

const endless: ['stream' | 'monitor', (connection: Connection) => Observable<unknown>][] = [
  ['stream', (connection) => connection.stream('user')],
  ['monitor', (connection) => connection.monitor('info')],
]

describe.each(endless)('a %s', (command, listen) => {
  const record: Packable = command === 'stream' ? userEvent('e') : { Log: 'line' }

  it('is stopped once when it is unsubscribed, at any byte of its records, and what still comes is ignored', async () => {
    const { peer, connection } = await ready()
    const seqs: number[] = []
    for (let cut = 0; cut < frame(2, record).length; cut++) {
      const listening = observe(listen(connection))
      const seq = Number((await peer.sent(command, cut + 1)).at(-1)?.seq)
      const bytes = Buffer.concat([header(seq), frame(seq, record), frame(seq, record)])
      const end = bytes.length - frame(seq, record).length + cut
      peer.send(bytes.subarray(0, end))
      await settle()
      listening.unsubscribe()
      listening.unsubscribe()
      peer.send(bytes.subarray(end))
      await expectUsable({ peer, connection })
      expect([listening.values.length, listening.ended]).toEqual([1, false])
      seqs.push(seq)
    }
    const stops = await peer.sent('stop', seqs.length)
    expect(stops.map(({ body }) => body)).toEqual(seqs.map((seq) => ({ Stop: seq })))
    connection.close()
  })

  it('is stopped before the agent has agreed, after a malformed record, and when no reply came', async () => {
    const clock = new ManualClock()
    const { peer, connection } = await ready({ timeout: 50 }, clock)
    const early = observe(listen(connection))
    await peer.seqOf(command)
    early.unsubscribe()
    const silent = observe(listen(connection))
    await clock.pass(50)
    expect(silent.error).toBeInstanceOf(TimeoutError)
    await peer.sent('stop', 2)
    peer.answer = ({ command: name, seq }) =>
      name === command ? Buffer.concat([header(seq), frame(seq, ['none'])]) : undefined
    const garbled = observe(listen(connection))
    await until('it has failed', () => garbled.error)
    expect(garbled.error).toBeInstanceOf(ProtocolError)
    const stops = await peer.sent('stop', 3)
    expect(stops.map(({ body }) => body)).toEqual(peer.asked(command).map(({ seq }) => ({ Stop: seq })))
    connection.close()
  })
})
