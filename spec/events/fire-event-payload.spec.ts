import type { Connection, UserEvent } from 'serfx'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { oddNames } from '../support/agents/odd-names'
import { listening, type Recording } from '../support/observe/recording'
import { refusalOf } from '../support/observe/failure'
import { opened } from '../support/agents/opened'
import { until } from '../support/time/until'
import { valueOf, valuesOf } from '../support/observe/values'

describe.each(agentKinds)('event, on $kind', ({ startCluster }) => {
  let cluster: readonly [Agent, Agent]
  let connection: Connection
  let elsewhere: Connection
  let here: Recording<UserEvent>
  let there: Recording<UserEvent>

  beforeAll(async () => {
    const encryptKey = 'T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s='
    cluster = await startCluster({ name: 'here', encryptKey }, { name: 'there', encryptKey, authKey: 'key' })
    ;[connection, elsewhere] = await Promise.all([opened(cluster[0]), opened(cluster[1])])
    here = await listening(connection, connection.stream('user'))
    there = await listening(elsewhere, elsewhere.stream('user'))
  })
  afterAll(async () => {
    connection.close()
    elsewhere.close()
    await stopAll(...cluster)
  })

  const named = (name: string) => (event: UserEvent) => event.name === name

  it('emits undefined, and reaches every member', async () => {
    const fired = await valuesOf(connection.event('deploy', 'v1.2.3'))

    expect(fired).toEqual([undefined])
    for (const received of [here, there]) {
      const event = await received.find('the event', named('deploy'))
      expect(event).toEqual({
        type: 'user',
        name: 'deploy',
        ltime: expect.any(Number),
        payload: Buffer.from('v1.2.3'),
        text: 'v1.2.3',
        coalesce: false,
      })
      expect(event.text).toBe('v1.2.3')
      expect(event.ltime).toBeGreaterThan(0)
    }
  })

  it('delivers each of five events in a row by default', async () => {
    const pages = ['/1', '/2', '/3', '/4', '/5']
    for (const page of pages) await valueOf(connection.event('page-changed', page))

    for (const received of [here, there]) {
      const texts = () => received.values.filter(named('page-changed')).map(({ text }) => text)
      await until('all five', () => texts().length === 5)
      expect(texts().sort()).toEqual(pages)
    }
  })

  it('delivers only the newer one of two events with coalesce', async () => {
    // Both at once: a busy machine could be longer between the two than the agent waits for a newer one.
    await Promise.all([
      valueOf(connection.event('newest', 'first', { coalesce: true })),
      valueOf(connection.event('newest', 'second', { coalesce: true })),
    ])

    const event = await here.find('the event', named('newest'))

    expect(event).toMatchObject({ coalesce: true })
    expect(event.text).toBe('second')
    expect(here.values.filter(named('newest'))).toHaveLength(1)
  })

  it.each([
    ['a string', 'ünï ☃ 🦀\n'],
    ['any bytes', Uint8Array.from({ length: 256 }, (_, index) => index)],
    ['an empty string', ''],
    ['no bytes', new Uint8Array()],
    ['nothing', undefined],
  ])('carries %s', async (what, payload) => {
    const expected = Buffer.from(payload ?? '')
    await valueOf(connection.event(`payload of ${what}`, payload))

    for (const received of [here, there]) {
      const event = await received.find('the event', named(`payload of ${what}`))
      expect([event.payload, event.text]).toEqual([expected, expected.toString()])
    }
  })

  it.each([
    ['UTF-8 with a byte order mark', Buffer.from('\ufeffgrüße'), 'grüße'],
    ['UTF-16, which is not detected', Buffer.from('\ufeffa', 'utf16le'), '\ufffd\ufffda\0'],
  ])('has its text as UTF-8: %s', async (name, payload, text) => {
    await valueOf(connection.event(name, payload))

    const event = await here.find('the event', named(name))
    expect([event.text, event.payload]).toEqual([text, payload])
  })

  it.each(oddNames)('can have the name %j', async (name) => {
    await valueOf(connection.event(name, 'here'))

    expect((await here.find('the event', named(name))).text).toBe('here')
  })

  it('is one event when two nodes fire the same in the same moment, unless the payloads differ', async () => {
    const fire = (from: Connection, name: string, payload: string) => valueOf(from.event(name, payload))
    const count = (name: string) => here.values.filter(named(name)).length
    let round = 0
    // A busy machine may carry out the second after it has heard of the first.
    await until('two equal events become one', async () => {
      round++
      await Promise.all([
        ...[fire(connection, `same-${round}`, 'x'), fire(elsewhere, `same-${round}`, 'x')],
        ...[fire(connection, `apart-${round}`, 'here'), fire(elsewhere, `apart-${round}`, 'there')],
      ])
      await until('both with a payload of their own', () => count(`apart-${round}`) === 2)
      return count(`same-${round}`) === 1
    })
  })

  it.each([
    { what: 'a payload', name: 'big', payload: 'x'.repeat(513) },
    { what: 'a name', name: 'x'.repeat(513), payload: '' },
    { what: 'an encoding', name: 'big', payload: 'x'.repeat(505) },
  ])('is refused for $what beyond 512 bytes, and the connection goes on', async ({ name, payload }) => {
    const refusal = await refusalOf(cluster[0], connection.event(name, payload))

    expect(refusal).toMatchObject({ code: 'AGENT_ERROR', command: 'event', body: undefined })
    expect(refusal.message).toContain('exceeds configured limit of 512 bytes')
    await valueOf(connection.event('after it', name.slice(0, 100)))
    await here.find('the event after', named('after it'))
    expect(here.values.filter(named('big'))).toEqual([])
  })

  it('is refused at the call without a name or a payload of bytes', () => {
    expect(() => connection.event('')).toThrow(TypeError)
    expect(() => connection.event('deploy', { not: 'bytes' } as unknown as string)).toThrow(TypeError)
  })
})
