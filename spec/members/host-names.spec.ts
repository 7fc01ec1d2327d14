import { AsyncLocalStorage } from 'node:async_hooks'
import type * as dns from 'node:dns'
import { once } from 'node:events'
import { Agent, type AgentOptions, createServer, get, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { promisify } from 'node:util'
import { firstValueFrom, from } from 'rxjs'
import { type Client, createClient, type SerfError } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { observe } from '../support/observe/recording'
import { thrown } from '../support/observe/thrown'
import { virtualClient } from '../support/peers/virtual-client'
import { settle } from '../support/time/settle'
import { until } from '../support/time/until'
import { needs } from '../support/run/needs'

const api = { role: 'api' }
let agent: TestAgent
let client: Client
let find: typeof dns.lookup.__promisify__

beforeEach(async () => {
  agent = await TestAgent.start({
    members: [
      { name: 'api-1', addr: '127.0.0.11', tags: api },
      { name: 'api-2', addr: '127.0.0.12', tags: api },
      { name: 'api-3', addr: '127.0.0.13', tags: api },
      { name: 'six', addr: '::1', tags: { role: 'six', both: 'yes' } },
      { name: 'four', addr: '127.0.0.1', tags: { both: 'yes' } },
      { name: 'gone', addr: '127.0.0.14', tags: { role: 'old' }, status: 'failed' },
      { name: 'DB.Berlin', addr: '127.0.0.15', tags: { zone: 'Bücher.eu', node: 'api-1' } },
      { name: 'api-1.node.serf/x', addr: '127.0.0.16', tags: { zone: 'a%62' } },
    ],
  })
  client = createClient({ port: agent.port, authKey: '', reconnect: { initialDelay: 10, maxDelay: 50 } })
  find = promisify(client.lookup)
})
afterEach(async () => {
  client.close()
  await agent.stop()
})

const addresses = async (hostname: string, options: dns.LookupOptions = {}) =>
  (await find(hostname, { ...options, all: true })).map(({ address }) => address).sort()

describe('HTTP with lookup', () => {
  const servers: Server[] = []
  afterEach(() => {
    for (const server of servers.splice(0)) server.close()
  })
  /** Answers at each address with that address. All have the same port. */
  async function serve(...hosts: string[]): Promise<number> {
    let port = 0
    for (const host of hosts) {
      const server = createServer((_, response) => response.end(host)).listen(port, host)
      await once(server, 'listening')
      ;({ port } = server.address() as AddressInfo)
      servers.push(server)
    }
    return port
  }
  // By default, Node gives up an address after 500 ms, even if only this process was too busy to see it connect.
  const newAgent = (options: AgentOptions = {}) =>
    new Agent({ autoSelectFamilyAttemptTimeout: 20_000, ...options })
  const fetched = (host: string, port: number, agent = newAgent()) =>
    new Promise<string>((resolve, reject) => {
      get({ host, port, agent, lookup: client.lookup }, (response) => {
        response.setEncoding('utf8').once('data', resolve)
      }).once('error', reject)
    })

  needs('linux').it(
    'spreads the load, and leaves out a member whose port is closed or that has failed',
    async () => {
      const port = await serve('127.0.0.11', '127.0.0.12')
      const answers = await Promise.all(Array.from({ length: 60 }, () => fetched('api.role.serf', port)))
      expect(new Set(answers)).toEqual(new Set(['127.0.0.11', '127.0.0.12']))
      agent.fail('api-1')
      await until('it is left out', async () => !(await addresses('api.role.serf')).includes('127.0.0.11'))
      for (let count = 0; count < 20; count++) expect(await fetched('api.role.serf', port)).toBe('127.0.0.12')
    },
  )

  it('reaches a member over IPv6, and a host that is not a member', async () => {
    expect(await fetched('six.node.serf', await serve('::1'))).toBe('::1')
    expect(await fetched('localhost', await serve('127.0.0.1'))).toBe('127.0.0.1')
  })

  needs('linux').it('asks the agent once for hundreds of requests', async () => {
    const port = await serve('127.0.0.11', '127.0.0.12', '127.0.0.13')
    const commands: string[] = []
    agent.requests$.subscribe(({ command }) => commands.push(command))
    const connections = newAgent({ keepAlive: true, maxSockets: 50 })
    const answers = Array.from({ length: 300 }, () => fetched('api.role.serf', port, connections))
    expect(new Set(await Promise.all(answers)).size).toBe(3)
    for (let count = 0; count < 300; count++) await find('api.role.serf')
    connections.destroy()
    expect(commands.filter((command) => command === 'stats')).toHaveLength(1)
    // One for the member events, and one that keeps the client connected.
    expect(commands.filter((command) => command === 'stream')).toHaveLength(2)
    // Also the whole list every 5 s.
    expect(commands.filter((command) => command === 'members').length).toBeLessThan(10)
  })
})

it.each([
  ['api.role.serf', ['127.0.0.11', '127.0.0.12', '127.0.0.13']],
  ['API-1.Node.SERF.', ['127.0.0.11']],
  ['db.berlin.node.serf', ['127.0.0.15']],
  ['xn--bcher-kva.eu.zone.serf', ['127.0.0.15']],
  ['Bücher.eu.zone.serf', ['127.0.0.15']],
])('lookup finds %s at %j', async (hostname, expected) => {
  expect(await addresses(hostname)).toEqual(expected)
})

it.each(['nobody.node.serf', 'gone.node.serf.', 'ab.zone.serf', 'role.serf', 'a b.role.serf'])(
  'lookup does not find %s',
  async (hostname) => {
    const message = `getaddrinfo ENOTFOUND ${hostname}: no alive member has this name`
    await expect(find(hostname)).rejects.toMatchObject({
      ...{ code: 'ENOTFOUND', hostname, syscall: 'getaddrinfo' },
      message: expect.stringContaining(message),
    })
  },
)

it.each<[dns.LookupOneOptions, string[]]>([
  [{}, ['127.0.0.1', '::1']],
  [{ family: 4 }, ['127.0.0.1']],
  [{ family: 'IPv6' }, ['::1']],
])('lookup with %j finds %j for a name with addresses of both families', async (options, expected) => {
  expect(await addresses('yes.both.serf', options)).toEqual(expected)
  const { address, family } = await find('yes.both.serf', options)
  expect(expected).toContain(address)
  expect(family).toBe(address === '::1' ? 6 : 4)
})

it.each(['four.node.serf', '127.0.0.1'])(
  'lookup takes its arguments for %s as that of Node does, and calls back in the context of its caller',
  async (hostname) => {
    const request = new AsyncLocalStorage<string>()
    const lookup = client.lookup as (hostname: string, ...rest: unknown[]) => void
    for (const given of [[], [4], [{ family: 4 }], [undefined], [null]]) {
      let returned = false
      const result = new Promise((resolve) => {
        const callback = (...found: unknown[]) => resolve([returned, request.getStore(), ...found])
        request.run('a request', () => lookup(hostname, ...given, callback))
      })
      returned = true
      expect(await result).toEqual([true, 'a request', null, '127.0.0.1', 4])
    }
  },
)

it.each<[unknown[]]>([[[]], [[{}]], [[5, jest.fn()]], [['all', jest.fn()]], [[{ all: 1 }, jest.fn()]]])(
  'lookup refuses the arguments %j as that of Node does',
  (given) => {
    const [ours, ofNode] = ['four.node.serf', '127.0.0.1'].map((hostname) =>
      thrown(() => Reflect.apply(client.lookup, undefined, [hostname, ...given])),
    )
    expect(ours).toMatchObject({
      code: expect.stringMatching(/^ERR_INVALID_ARG/),
      message: (ofNode as Error).message,
    })
  },
)

it.each<[dns.LookupOptions, number[]]>([
  [{ order: 'ipv4first' }, [4, 6]],
  // eslint-disable-next-line @typescript-eslint/no-deprecated -- Node's own `lookup` still follows it
  [{ verbatim: false }, [4, 6]],
  [{ order: 'ipv6first' }, [6, 4]],
])('lookup with %j sorts by family', async (options, families) => {
  for (let round = 0; round < 20; round++)
    expect((await find('yes.both.serf', { ...options, all: true })).map(({ family }) => family)).toEqual(
      families,
    )
})

it.each(['node', 'Node', 'NODE', 'nOdE'])('a tag called %s has no host name', async (tag) => {
  agent.join({ name: 'db-1', addr: '127.0.0.21', tags: { [tag]: 'api-2' } })
  agent.join({ name: 'db-2', addr: '127.0.0.22', tags: { [tag]: 'unknown' } })
  expect(await addresses('api-2.node.serf')).toEqual(['127.0.0.12'])
  expect(await addresses('db-1.node.serf')).toEqual(['127.0.0.21'])
  await expect(find('unknown.node.serf')).rejects.toMatchObject({ code: 'ENOTFOUND' })
})

it.each(['k8s.node', 'K8s.Node', 'Node.pool', 'Nodes'])('a tag called %s has a host name', async (tag) => {
  agent.join({ name: 'db-1', addr: '127.0.0.21', tags: { [tag]: 'blue' } })
  expect(await addresses(`blue.${tag.toLowerCase()}.serf`)).toEqual(['127.0.0.21'])
})

it('lookup names an address once if several members have it', async () => {
  agent.join({ name: 'api-1b', addr: '127.0.0.11', tags: api })
  expect(await addresses('api-1b.node.serf')).toEqual(['127.0.0.11'])
  expect(await addresses('api.role.serf')).toEqual(['127.0.0.11', '127.0.0.12', '127.0.0.13'])
})

it('lookup no longer finds a member that is gone, even if the agent is then alone', async () => {
  await using small = await TestAgent.start({ members: [{ name: 'db' }] })
  using own = createClient({ port: small.port, authKey: '' })
  const isFound = () => promisify(own.lookup)('db.node.serf').then(Boolean, () => false)
  expect(await isFound()).toBe(true)
  small.reap('db')
  await until('it is gone', async () => !(await isFound()))
})

describe('lookup while the agent is away', () => {
  it('answers at once, with the members that membership() has read', async () => {
    const { agent: down, client: virtual, clock } = virtualClient()
    const Members = [{ Name: 'db', Status: 'alive', Addr: Buffer.of(10, 0, 0, 2) }]
    down.answers.set('members', () => ({ body: { Members } }))
    await firstValueFrom(virtual.membership({ resync: 1_000 }))
    down.refusing = true
    down.drop()
    await clock.pass(5_000)
    expect(await promisify(virtual.lookup)('db.node.serf')).toEqual({ address: '10.0.0.2', family: 4 })
  })

  it('goes on with the last members, also when a restarted agent lists nobody else yet', async () => {
    const expected = await addresses('api.role.serf')
    await agent.stop()
    for (let count = 0; count < 50; count++) expect(await addresses('api.role.serf')).toEqual(expected)
    await agent.restart({ alone: true })
    const streaming = agent.streaming()
    await until('it is connected', async () => {
      expect(await addresses('api.role.serf')).toEqual(expected)
      return Promise.race([streaming.then(() => true), settle()])
    })
    expect(await addresses('api.role.serf')).toEqual(expected)
  })

  it('keeps the members up to date for a second, and then waits no longer than that for the agent', async () => {
    const { agent: silent, client: virtual, clock } = virtualClient()
    const found = promisify(virtual.lookup)
    await expect(found('x.node.serf')).rejects.toMatchObject({ code: 'ENOTFOUND' })
    await clock.pass(1_000)
    expect(clock.due({ held: true })).toEqual([])
    silent.silent.add('members')
    const waiting = observe(from(found('x.node.serf')))
    await clock.pass(999)
    expect(waiting.ended).toBe(false)
    await clock.pass(1)
    expect(waiting.error).toMatchObject({ code: 'ENOTFOUND' })
    virtual.close()
  })

  /** A client that has looked up `db` among these members, and has then been unused for a while. */
  async function afterPause(names: string[], pause: number) {
    const setUp = virtualClient()
    const lists = (...listed: string[]) => {
      const Members = listed.map((Name) => ({
        Name,
        Status: 'alive',
        Addr: Buffer.of(10, 0, 0, listed.length),
      }))
      setUp.agent.answers.set('members', () => ({ body: { Members } }))
    }
    const found = (name: string) =>
      promisify(setUp.client.lookup)(`${name}.node.serf`).then(
        ({ address }) => address,
        (error: unknown) => (error as SerfError).code,
      )
    lists(...names)
    await found('db')
    await setUp.clock.pass(pause)
    return { ...setUp, lists, found }
  }

  it('finds the last known members for as long as a restarted agent is alone', async () => {
    const { agent: restarted, clock, lists, found } = await afterPause(['own', 'db'], 30_000)
    lists('own')
    restarted.drop()
    for (const pause of [5_000, 30_000, 600_000]) {
      await clock.pass(pause)
      expect([await found('db'), await found('own')]).toEqual(['10.0.0.2', '10.0.0.1'])
    }
    lists('own', 'web')
    await clock.pass(2_000)
    expect(await found('db')).toBe('ENOTFOUND')
  })

  it.each([
    [['own', 'db', 'web'], '10.0.0.3'],
    [['own', 'db'], 'ENOTFOUND'],
  ])('after an idle time in which %j have become one member, gives %s', async (names, expected) => {
    const { lists, found } = await afterPause(names, 120_000)
    lists('own')
    expect(await found('db')).toBe(expected)
  })

  it('goes on after the end of the client, for requests that a service still has to finish', async () => {
    const expected = await addresses('api.role.serf')
    client.close()
    expect(await addresses('api.role.serf')).toEqual(expected)
  })

  it('errors after the timeout if there is no agent from the start, whatever waits for one', async () => {
    const { port } = agent
    await agent.stop()
    using patient = createClient({ port, authKey: '', waitOnFirstConnect: true, timeout: 50 })
    await expect(promisify(patient.lookup)('api.role.serf')).rejects.toMatchObject({ code: 'TIMEOUT' })
  })

  it('errors when there has never been a connection, and after the end of the client', async () => {
    const port = agent.port
    await agent.stop()
    await expect(find('api.role.serf')).rejects.toMatchObject({ code: 'ECONNREFUSED' })
    using patient = createClient({ port, authKey: '', waitOnFirstConnect: true })
    const waiting = promisify(patient.lookup)('api.role.serf')
    patient.drain().subscribe()
    await expect(waiting).rejects.toMatchObject({ code: 'CLOSED' })
    client.close()
    await expect(find('api.role.serf')).rejects.toMatchObject({ code: 'CLOSED' })
  })
})
