import * as fc from 'fast-check'
import { type Observable, repeat, retry, switchMap, tap } from 'rxjs'
import { type Client, type ClientStatus, createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { failureOf } from '../support/observe/failure'
import { observe } from '../support/observe/recording'
import { settle } from '../support/time/settle'
import { virtualClient } from '../support/peers/virtual-client'

/** The transitions from each status, as described in docs/reliability.md. */
const LEGAL_TRANSITIONS: Readonly<Record<ClientStatus, readonly ClientStatus[]>> = {
  idle: ['connecting', 'closed'],
  connecting: ['ready', 'idle', 'reconnecting', 'closed'],
  ready: ['reconnecting', 'idle', 'closed'],
  reconnecting: ['ready', 'idle', 'closed'],
  closed: [],
}

const CLOSED = { name: 'ConnectionError', code: 'CLOSED', message: expect.stringContaining('the client') }

/** Brings a new client into each status that it can be in. */
const states: Record<
  Exclude<ClientStatus, 'closed'>,
  (set: ReturnType<typeof virtualClient>) => Promise<void>
> = {
  idle: () => Promise.resolve(),
  connecting: async ({ agent, client }) => {
    agent.silent.add('handshake')
    client.stream('query').subscribe({ error: () => undefined })
    await settle()
  },
  ready: async ({ client }) => {
    client.stream('query').subscribe({ error: () => undefined })
    await settle()
  },
  reconnecting: async ({ agent, client }) => {
    client.stream('query').subscribe({ error: () => undefined })
    await settle()
    agent.refusing = true
    agent.drop()
    await settle()
  },
}

describe.each(Object.entries(states))('a client that is %s', (name, reach) => {
  it('errors what waits for an answer when it is closed, completes the rest, and leaves no timer or socket', async () => {
    const set = virtualClient({ heartbeat: 1_000 })
    const { client, agent, clock, status, gaps } = set
    await reach(set)
    expect(status.values.at(-1)).toBe(name)
    agent.silent.add('members').add('event').add('query').add('monitor').add('join')
    const idle = name === 'idle'
    const owing = idle
      ? []
      : [client.members(), client.event('x'), client.query('q'), client.join('a')].map(observe<unknown>)
    const endless = idle
      ? []
      : [client.stream('user'), client.monitor(), client.membership()].map(observe<unknown>)
    await settle()
    client.close()
    client.close()
    for (const { error } of owing) expect(error).toMatchObject(CLOSED)
    for (const one of endless) expect(one).toMatchObject({ completed: true, error: undefined })
    expect(status).toMatchObject({ completed: true })
    expect(status.values.at(-1)).toBe('closed')
    expect(gaps.completed).toBe(true)
    const ended = [client.status$, client.gaps$].map(observe<unknown>)
    const later = [
      client.members(),
      client.query('q'),
      client.query('q', '', { filterNodes: [] }),
      client.queryProgress('q', '', { filterNodes: [] }),
      client.stream(),
      client.monitor(),
      client.membership(),
      client.leave(),
      client.nearest(),
    ].map(observe<unknown>)
    await clock.pass(0)
    expect(ended).toMatchObject([
      { values: ['closed'], completed: true },
      { values: [], completed: true },
    ])
    for (const { error } of later) expect(error).toMatchObject(CLOSED)
    expect(agent.open).toHaveLength(0)
    expect(clock.due()).toEqual([])
  })

  it('ends with leave()', async () => {
    const set = virtualClient()
    const { client, agent, clock, status } = set
    await reach(set)
    const pending = observe(client.stream('user'))
    const leaving = [observe(client.leave()), observe(client.leave())]
    agent.refusing = false
    agent.silent.clear()
    if (name === 'connecting') for (const connection of agent.open) connection.reply(1)
    await clock.pass(20_000)
    for (const one of leaving) expect(one).toMatchObject({ values: [undefined], completed: true })
    expect(agent.asked('leave')).toHaveLength(1)
    expect(pending).toMatchObject({ completed: true, error: undefined })
    const later = observe(client.members())
    await clock.pass(0)
    expect(later.error).toMatchObject({ code: 'CLOSED', message: expect.stringContaining('leave()') })
    expect(status.values.at(-1)).toBe('closed')
    expect(agent.open).toHaveLength(0)
    expect(clock.due()).toEqual([])
  })
})

describe('client', () => {
  it.each([
    ['answers with an error', 'AGENT_ERROR'],
    ['exits without an answer', 'CONNECTION_LOST'],
    ['does not answer in time', 'TIMEOUT'],
  ])('ends with leave() also when the agent %s, as that exits all the same', async (_, code) => {
    const { client, agent, clock, status } = virtualClient({ timeout: 1_000 })
    if (code === 'AGENT_ERROR')
      agent.answers.set('leave', () => ({ error: 'timeout while waiting for graceful leave' }))
    else agent.silent.add('leave')
    const stream = observe(client.stream())
    const leaving = observe(client.leave())
    await settle()
    if (code === 'CONNECTION_LOST') agent.drop()
    await clock.pass(1_000)
    expect(leaving.error).toMatchObject({ code })
    expect(stream).toMatchObject({ completed: true, error: undefined })
    expect(status.values.at(-1)).toBe('closed')
    expect(clock.due()).toEqual([])
  })

  it('completes all streams if one of them calls close() during a drain', async () => {
    const { client, agent } = virtualClient({ waitOnFirstConnect: true })
    agent.refusing = true
    client.stream('user').subscribe({ complete: client.close })
    const others = [observe(client.stream('query')), observe(client.monitor()), observe(client.draining$)]
    await settle()
    observe(client.drain())
    for (const other of others) expect(other).toMatchObject({ completed: true, error: undefined })
    expect(others[2]?.values).toEqual([undefined])
  })

  it('gives the value of leave to a subscriber that comes while the first one gets it', async () => {
    const { client } = virtualClient()
    const leaving = observe(client.leave().pipe(switchMap(() => client.leave())))
    expect(await leaving.ends()).toMatchObject({ values: [undefined], completed: true })
  })

  it('sends leave once and ends, even if the subscriber has gone after it was sent', async () => {
    const { client, agent, status } = virtualClient()
    agent.silent.add('leave')
    for (let round = 0; round < 2; round++) {
      const leaving = observe(client.leave())
      await settle()
      leaving.unsubscribe()
    }
    const [request, second] = agent.asked('leave')
    expect(second).toBeUndefined()
    request?.connection.reply(request.seq)
    await settle()
    expect(status.values.at(-1)).toBe('closed')
  })

  it('does not send a leave whose subscriber has gone before it was sent', async () => {
    const { client, agent, status } = virtualClient()
    observe(client.leave()).unsubscribe()
    await settle()
    expect(agent.asked('leave')).toEqual([])
    expect(status.completed).toBe(false)
  })

  it('says that a slow command was not sent if it is closed while that command connects', async () => {
    const { client, agent } = virtualClient()
    observe(client.stats())
    await settle()
    agent.silent.add('join')
    const sent = observe(client.join('a'))
    await settle()
    agent.silent.add('handshake')
    const unsent = observe(client.join('b'))
    await settle()
    client.close()
    expect(unsent.error).toMatchObject({ code: 'CLOSED', notSent: true })
    expect(sent.error).toMatchObject({ code: 'CLOSED' })
    expect(sent.error).not.toHaveProperty('notSent')
  })

  it('goes on after a leave() that was never sent, because the agent was away or did not answer the handshake', async () => {
    const { client, agent, clock, status } = virtualClient({ timeout: 1_000 })
    const stream = observe(client.stream())
    await settle()
    const obstacles = [
      () => agent.silent.add('handshake'),
      () => agent.answers.set('handshake', () => (agent.open.at(-1)?.end(), {})),
    ]
    for (const hinder of obstacles) {
      hinder()
      const leaving = observe(client.leave())
      await clock.pass(2_000)
      expect(leaving.error).toMatchObject({ code: 'TIMEOUT', notSent: true })
      agent.silent.clear()
      agent.answers.delete('handshake')
    }
    agent.refusing = true
    agent.drop()
    const leaving = observe(client.leave())
    await clock.pass(2_000)
    expect(leaving.error).toMatchObject({ code: 'TIMEOUT' })
    agent.refusing = false
    await clock.pass(10_000)
    expect(stream.ended).toBe(false)
    expect(status.values.at(-1)).toBe('ready')
    client.close()
  })

  it('can be closed within any callback', async () => {
    for (const moment of ['connecting', 'ready', 'reconnecting'] as const) {
      const { client, agent, clock, status } = virtualClient()
      client.status$.subscribe((now) => {
        if (now === moment) client.close()
      })
      const others = observe(client.status$)
      agent.silent.add('event')
      const stream = observe(client.stream())
      const owing = observe(client.event('x'))
      await settle()
      agent.drop()
      await clock.pass(1_000)
      expect(owing.error).toMatchObject({ name: 'ConnectionError' })
      expect(stream).toMatchObject({ completed: true, error: undefined })
      expect(status.values.slice(-2)).toEqual([moment, 'closed'])
      expect(others.values).toEqual(status.values)
      expect(agent.open).toHaveLength(0)
      expect(clock.due()).toEqual([])
    }
  })

  it.each<[string, (client: Client) => Observable<unknown>]>([
    ['members', (client) => client.members()],
    ['tags', (client) => client.tags({ role: 'web' })],
    ['forceLeave', (client) => client.forceLeave('x')],
    ['leave', (client) => client.leave()],
    ['ask', (client) => client.ask('a', 'load')],
  ])('can be closed by the subscriber of %s, which completes all the same', async (_, run) => {
    await using agent = await TestAgent.start({ name: 'a' })
    agent.onQuery('load', () => '1')
    const client = createClient({ port: agent.port })
    const stream = observe(client.stream())
    const command = await observe(run(client).pipe(tap(() => client.close()))).ends()
    expect(command).toMatchObject({ error: undefined, completed: true })
    expect(command.values).toHaveLength(1)
    expect(stream.completed).toBe(true)
  })

  it('ends streams that repeat() subscribes again, whatever it is doing', async () => {
    for (const end of [(client: Client) => client.close(), (client: Client) => client.drain().subscribe()]) {
      const { client, clock } = virtualClient()
      const streams = [
        observe<unknown>(client.stream('user').pipe(repeat())),
        observe<unknown>(client.monitor().pipe(repeat())),
      ]
      end(client)
      await clock.pass(0)
      for (const { error } of streams) expect(error).toMatchObject(CLOSED)
    }
  })

  it('does not fill the stack when retry() subscribes again and again after close()', async () => {
    const { client } = virtualClient()
    client.close()
    const failure = failureOf(client.members().pipe(retry(20_000)), 50_000)
    await expect(failure).resolves.toMatchObject(CLOSED)
  })

  it('neither dials nor keeps the process alive for status$ and gaps$', async () => {
    const { agent, clock } = virtualClient({ watchDrops: true, heartbeat: 1 })
    await clock.pass(100_000)
    expect(agent.dials).toBe(0)
    expect(clock.due()).toEqual([])
  })

  it('makes only legal transitions and leaves no timer or socket, for any sequence of events', async () => {
    type Act = (set: ReturnType<typeof virtualClient>, client: Client) => unknown
    const acts: Record<string, Act> = {
      read: (_, client) => observe(client.members()),
      write: (_, client) => observe(client.event('x')),
      stream: (_, client) => observe(client.stream('user')),
      brief: (_, client) => observe(client.stream('query')).unsubscribe(),
      monitor: (_, client) => observe(client.monitor()),
      pattern: (_, client) => observe(client.membersFiltered({ name: /(?=a)/ })),
      drop: ({ agent }) => agent.drop(),
      refuse: ({ agent }) => (agent.refusing = true),
      admit: ({ agent }) => (agent.refusing = false),
      stall: ({ agent }) => agent.silent.add('members').add('handshake'),
      answer: ({ agent }) => agent.silent.clear(),
      wait: ({ clock }) => clock.pass(400),
      longer: ({ clock }) => clock.pass(12_000),
      settle,
    }
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...Object.keys(acts)), { maxLength: 25 }), async (script) => {
        const set = virtualClient({ reconnect: { maxRetries: 3 }, heartbeat: 5_000 })
        const { client, status, agent, clock } = set
        for (const act of script) await acts[act]?.(set, client)
        client.close()
        await settle()
        status.values.reduce((from, to) => {
          expect(LEGAL_TRANSITIONS[from]).toContain(to)
          return to
        })
        expect(agent.open).toHaveLength(0)
        expect(clock.due()).toEqual([])
      }),
      { numRuns: 60 },
    )
  })
})
