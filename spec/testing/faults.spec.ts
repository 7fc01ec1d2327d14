import { Socket } from 'node:net'
import { connect, type Connection, type ConnectionOptions, createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { opened } from '../support/agents/opened'
import { listening, observe } from '../support/observe/recording'
import { failureOf } from '../support/observe/failure'
import { until } from '../support/time/until'
import { valueOf, valuesOf } from '../support/observe/values'
import { requestBytes, WireConnection } from '../support/wire/wire-connection'

describe('the faults of a TestAgent', () => {
  let agent: TestAgent
  const connections: Connection[] = []

  beforeEach(async () => {
    agent = await TestAgent.start({ name: 'self', encryptKey: 'MDEyMzQ1Njc4OWFiY2RlZg==' })
  })
  afterEach(async () => {
    for (const connection of connections.splice(0)) connection.close()
    await agent.stop()
  })

  const open = async (options: ConnectionOptions = {}) => {
    const connection = await opened(agent, options)
    connections.push(connection)
    return connection
  }

  it('end a connection only once, however many records follow the drop', async () => {
    const destroySoon = jest.spyOn(Socket.prototype, 'destroySoon')
    for (let line = 0; line < 20; line++) agent.log(`line ${line}`)
    agent.faults.next('monitor').drop('fin', { after: 'header' })
    expect(await failureOf((await open()).monitor())).toMatchObject({ code: 'CONNECTION_LOST' })
    expect(destroySoon).toHaveBeenCalledTimes(1) // Each call adds a listener, and Node warns of more than ten.
    destroySoon.mockRestore()
  })

  it('have arguments that are checked', () => {
    const fault = agent.faults.next('members')
    expect(() => fault.drop('rst', { aftr: 'header' } as never)).toThrow('there is no "aftr"; valid: after')
    expect(() => fault.drop('rst', { after: 'haeder' } as never)).toThrow('not "haeder"')
    expect(() => fault.drop('reset' as never)).toThrow('one of fin, rst, not "reset"')
    expect(() => fault.reply({ eror: '' } as never)).toThrow('there is no "eror"; valid: error, body')
    expect(() => fault.reply({ error: 5 } as never)).toThrow('the error of a reply must be a string')
    expect(() => fault.reply({ error: '', body: { Num: Symbol('x') } })).toThrow('could not be cloned')
    expect(() => agent.faults.next('member' as never)).toThrow('must be one of *, handshake, auth')
    expect(() => agent.faults.every('member' as never)).toThrow('not "member"')
    expect(() => fault.delay('50' as never)).toThrow('not "50"')
    expect(() => fault.delay(-1)).toThrow(RangeError)
    expect(() => fault.send(5 as never)).toThrow('must be of type string')
    expect(() => agent.faults.send(undefined as never)).toThrow('must be of type string')
  })

  it('delay a reply, and everything behind it on the connection', async () => {
    const connection = await open()
    agent.faults.next('members').delay(100)
    const order: string[] = []
    const start = Date.now()
    await Promise.all([
      valueOf(connection.members()).then(() => order.push('members')),
      valueOf(connection.stats()).then(() => order.push('stats')),
    ])
    expect(order).toEqual(['members', 'stats'])
    expect(Date.now() - start).toBeGreaterThanOrEqual(95)
  })

  it('silence a request, and everything behind it on the connection', async () => {
    const connection = await open({ timeout: 1_000 })
    agent.faults.next('members').silence()
    const failures = await Promise.all([failureOf(connection.members()), failureOf(connection.stats())])
    expect(failures).toMatchObject([{ code: 'TIMEOUT' }, { code: 'TIMEOUT' }])
  })

  it('reply with a body or an error of the test', async () => {
    const connection = await open()
    agent.faults.next('members').reply({ error: 'not today' })
    agent.faults
      .next('list-keys')
      .reply({ error: '1/2 nodes reported success', body: { NumNodes: 2, NumResp: 1 } })
    agent.faults.next('join').reply({ error: 'nobody there' })
    agent.faults.next('stats').reply({ error: '', body: { agent: { name: 'made up' } } })
    const [members, keys, join, stats] = await Promise.all([
      failureOf(connection.members()),
      failureOf(connection.listKeys()),
      failureOf(connection.join('10.0.0.1')),
      valueOf(connection.stats()),
    ])
    expect(members).toMatchObject({ code: 'AGENT_ERROR', body: undefined })
    expect(keys).toMatchObject({ body: { numNodes: 2, numResp: 1, numErr: 0, keys: {} } })
    expect(join).toMatchObject({ body: 0 })
    expect(stats.agent.name).toBe('made up')
  })

  it.each(['fin', 'rst'] as const)('drop the connection with %s before the reply', async (how) => {
    const connection = await open()
    agent.faults.next('event').drop(how)
    expect(await failureOf(connection.event('deploy'))).toMatchObject({ code: 'CONNECTION_LOST' })
  })

  describe.each(['fin', 'rst'] as const)('drop the connection with %s', (how) => {
    it.each(['header', 1, 30, 60] as const)('after the %s, or that many bytes', async (after) => {
      using wire = await WireConnection.greeted(agent)
      let bytes = 0
      wire.socket.on('data', (chunk: Buffer) => (bytes += chunk.length))
      agent.faults.next('members').drop(how, { after })
      wire.send(requestBytes('members', 2))
      expect(await wire.ended()).toBe(how === 'fin' ? 'fin' : 'ECONNRESET')
      expect(bytes).toBe(after === 'header' ? 13 : after)
      expect(wire.objects).toHaveLength(after === 1 ? 0 : 1)
    })

    it('inside a record of a stream', async () => {
      const connection = await open()
      agent.faults.next('stream').drop(how, { after: 100 })
      const stream = await listening(connection, connection.stream('user'))
      for (let count = 0; count < 3; count++) agent.userEvent('deploy', 'v1')
      await until('the loss', () => stream.error)
      expect(stream.error).toMatchObject({ code: 'CONNECTION_LOST' })
      expect(stream.values).toHaveLength(1)
    })
  })

  it('send the bytes of the test in place of a reply, or to every client', async () => {
    const one = await open()
    agent.faults.next('members').send('HTTP/1.1 400 Bad Request\r\n' as never) // As from JavaScript.
    expect(await failureOf(one.members())).toMatchObject({ code: 'PROTOCOL_ERROR' })
    const other = await open()
    agent.faults.send(Buffer.from([0xc1]))
    expect(await valueOf(other.closed$)).toMatchObject({ code: 'PROTOCOL_ERROR' })
  })

  it.each([1, 2, 7, 100])('split replies and events into pieces of %d bytes', async (bytes) => {
    const connection = await open()
    agent.faults.split(bytes)
    using stream = await listening(connection, connection.stream('user'))
    agent.userEvent('deploy', 'x'.repeat(50))
    expect(await valueOf(connection.members())).toHaveLength(1)
    await stream.find('the event')
    agent.faults.clear()
    expect(await valueOf(connection.members())).toHaveLength(1)
  })

  it('send each piece in a segment of its own', async () => {
    using wire = await WireConnection.greeted(agent)
    const sizes: number[] = []
    wire.socket.on('data', (chunk: Buffer) => sizes.push(chunk.length))
    agent.faults.split(5)
    wire.send(requestBytes('stop', 2, { Stop: 0 }))
    await wire.received(1)
    expect(sizes.length).toBeGreaterThan(1)
    expect(sizes.reduce((sum, size) => sum + size)).toBe(13)
  })

  it('refuse new connections, while the open ones continue', async () => {
    const connection = await open()
    const { port } = agent
    agent.faults.refuse()
    expect(await failureOf(connect({ port, authKey: '' }))).toMatchObject({ code: 'ECONNREFUSED' })
    expect(await valueOf(connection.members())).toHaveLength(1)
    await agent.faults.accept()
    expect(agent.port).toBe(port)
    await open()
  })

  it('are used once with next, and until clear with every', async () => {
    const connection = await open()
    agent.faults.every('members').reply({ error: 'always' })
    agent.faults.next('members').reply({ error: 'first' })
    agent.faults.next('*').reply({ error: 'second' })
    const errors: unknown[] = []
    for (let count = 0; count < 4; count++) errors.push(String(await failureOf(connection.members())))
    expect(errors.map((error) => /first|second|always/.exec(String(error))?.[0])).toEqual([
      'first',
      'second',
      'always',
      'always',
    ])
    agent.faults.clear()
    expect(await valueOf(connection.members())).toHaveLength(1)
  })

  it('disconnect every client, and a client connects again', async () => {
    using client = createClient({ host: agent.host, port: agent.port, authKey: '' })
    using events = observe(client.stream('user'))
    for (const how of ['fin', 'rst'] as const) {
      await agent.streaming('user')
      agent.disconnect(how)
    }
    await agent.streaming('user')
    agent.userEvent('deploy', 'v1')
    expect((await events.find('the event')).text).toBe('v1')
    expect(await valuesOf(client.event('done'))).toEqual([undefined])
  })
})
