import { execFile } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { connect, type MemberEvent } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { freePort } from '../support/agents/free-port'
import { opened } from '../support/agents/opened'
import { failureOf } from '../support/observe/failure'
import { listening } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { packedFolder } from '../support/run/packed'
import { until } from '../support/time/until'
import { requestBytes, WireConnection } from '../support/wire/wire-connection'

const run = promisify(execFile)

describe('a TestAgent', () => {
  it('disconnects its clients and closes its port when it stops', async () => {
    const agent = await TestAgent.start()
    using connection = await opened(agent)
    const answer = agent.query('unanswered', undefined, { timeout: 60_000 })
    await agent.stop()
    await agent.stop()
    expect(agent.running).toBe(false)
    expect(await answer).toBeUndefined()
    expect(await agent.query('late', undefined, { timeout: 60_000 })).toBeUndefined()
    expect(await valueOf(connection.closed$)).toMatchObject({ code: 'CONNECTION_LOST' })
    expect(await failureOf(connect({ port: agent.port }))).toMatchObject({ code: 'ECONNREFUSED' })
  })

  it('stays stopped if it is stopped while it restarts', async () => {
    await using agent = await TestAgent.start()
    await Promise.all([agent.restart(), agent.stop()])
    expect(agent.running).toBe(false)
    expect(await failureOf(connect({ port: agent.port }))).toMatchObject({ code: 'ECONNREFUSED' })
  })

  it('keeps its port, its alive members and the tags of its options when it restarts', async () => {
    await using agent = await TestAgent.start({
      tags: { role: 'web' },
      members: ['a', 'b', 'c', 'd'].map((name) => ({ name })),
    })
    const { port } = agent
    using before = await opened(agent)
    await valueOf(before.tags({ role: 'db', zone: 'eu' }))
    agent.userEvent('deploy')
    await agent.stop()
    agent.fail('a')
    agent.leave('b')
    agent.reap('c')
    agent.update('d', { role: 'db' })
    agent.join({ name: 'e' })
    await agent.restart()
    expect(agent.port).toBe(port)
    using after = await opened(agent)
    expect(await valueOf(after.members())).toMatchObject([
      { name: 'test-agent', status: 'alive', tags: { role: 'web' } },
      { name: 'd', status: 'alive', tags: { role: 'db' } },
      { name: 'e', status: 'alive' },
    ])
    expect(await valueOf(after.stats())).toMatchObject({ serf: { event_time: '1' } })
  })

  it('lists only itself after a restart alone, until it rejoins its cluster', async () => {
    await using agent = await TestAgent.start({ members: [{ name: 'db' }] })
    const names = () => agent.members.map(({ name }) => name)
    await agent.restart({ alone: true })
    using connection = await opened(agent)
    using events = await listening(connection, connection.stream())
    agent.update('db', { role: 'db' })
    agent.join({ name: 'new' })
    await agent.drained()
    expect(names()).toEqual(['test-agent'])
    expect(events.values).toEqual([])

    agent.rejoin()
    agent.rejoin()
    const { members } = (await events.find('the others')) as MemberEvent
    expect(members).toMatchObject([{ name: 'db', tags: { role: 'db' } }, { name: 'new' }])
    expect(names()).toEqual(['test-agent', 'db', 'new'])

    await agent.restart({ alone: true })
    using joining = await opened(agent)
    expect(await valueOf(joining.join('198.18.0.1:7946'))).toBe(1)
    expect(names()).toEqual(['test-agent', 'db', 'new'])
  })

  it('listens on the port of its options, or errors if that is in use', async () => {
    const port = await freePort()
    await using agent = await TestAgent.start({ port })
    expect(agent.port).toBe(port)
    await expect(TestAgent.start({ port })).rejects.toMatchObject({ code: 'EADDRINUSE', port })
  })

  it.each<[string, unknown]>([
    ['there is no "nmae"; valid: name', { nmae: 'x' }],
    ['the option name', { name: '' }],
    ['the option port must be an integer, not "7373"', { port: '7373' }],
    ['the option port', { port: 65_536 }],
    ['the option queryTimeout', { queryTimeout: -1 }],
    ['the option quiescentPeriod', { quiescentPeriod: NaN }],
    ['the options encryptKey and keys', { encryptKey: 'no base64' }],
    ['the options encryptKey and keys', { encryptKey: 'MDEyMzQ1Njc4OWFiY2RlZg==', keys: ['c2hvcnQ='] }],
    ['the option keys needs encryptKey', { keys: ['MDEyMzQ1Njc4OWFiY2RlZg=='] }],
    ['the option tags must be an object of strings, not an array', { tags: ['web'] }],
    ['the option members must be an array, not an object', { members: {} }],
    ['the addr of a member must be an IP address', { members: [{ addr: 'nowhere' }] }],
  ])('is not started with a wrong option: %s', async (message, options) => {
    await expect(TestAgent.start(options as never)).rejects.toThrow(message)
  })
})

describe('a program with a TestAgent', () => {
  const file = join(packedFolder(), 'test-agent.cjs')
  afterEach(() => rmSync(file))

  it.each([
    [
      'ends once the agent has stopped',
      'stopped',
      `
      const { TestAgent } = require('serfx/testing')
      const { createClient } = require('serfx')
      TestAgent.start().then(async (agent) => {
        agent.onQuery('slow', () => new Promise(() => undefined))
        const client = createClient({ port: agent.port })
        client.query('slow', undefined, { timeout: 60_000 }).subscribe({ error: () => undefined })
        await client.members().forEach(() => undefined)
        agent.join({ name: 'x' })
        client.close()
        await agent.stop()
        console.log('stopped')
      })`,
    ],
    ...[
      "agent.onQuery('deploy', () => agent.stop())",
      "agent.requests$.subscribe(({ command }) => command === 'query' && agent.stop())",
    ].map((line) => [
      `ends if the agent stops inside a query: ${line}`,
      'stopped',
      `
      const { TestAgent } = require('serfx/testing')
      const { createClient } = require('serfx')
      TestAgent.start().then(async (agent) => {
        ${line}
        const client = createClient({ port: agent.port })
        await client.query('deploy', '', { timeout: 600_000 }).forEach(() => undefined).catch(() => undefined)
        client.close()
        console.log(agent.running ? 'running' : 'stopped')
      })`,
    ]),
    [
      'gets another port in each worker of a cluster and in each thread',
      '4',
      `
      const cluster = require('node:cluster')
      const { Worker, isMainThread, parentPort } = require('node:worker_threads')
      const { TestAgent } = require('serfx/testing')
      if (cluster.isPrimary && isMainThread) {
        const workers = [cluster.fork(), cluster.fork(), new Worker(__filename), new Worker(__filename)]
        const ports = []
        for (const worker of workers) worker.on('message', (port) => {
          if (ports.push(port) < workers.length) return
          console.log(new Set(ports).size)
          process.exit()
        })
      } else TestAgent.start().then(({ port }) => (isMainThread ? process.send(port) : parentPort.postMessage(port)))`,
    ],
  ])('%s', async (_, printed, program) => {
    writeFileSync(file, program)
    const { stdout } = await run(process.execPath, [file], { timeout: 50_000 })
    expect(stdout).toBe(`${printed}\n`)
  })
})

describe('a TestAgent restarts and stops', () => {
  const scenes: Record<string, (agent: TestAgent, wire: WireConnection) => unknown> = {
    'a FIN and then a RST': (agent) => {
      agent.disconnect('fin')
      agent.disconnect('rst')
    },
    'a RST and then a FIN': (agent) => {
      agent.disconnect('rst')
      agent.disconnect('fin')
    },
    'a connection that it has closed itself is reset': (agent, wire) => {
      agent.faults.every('*').drop('fin')
      agent.requests$.subscribe(() => queueMicrotask(() => agent.disconnect('rst')))
      wire.send(requestBytes('members', 2))
      return until('the client is gone', () => wire.ending)
    },
    'a FIN behind bytes that nobody reads': (agent, wire) => {
      wire.socket.pause()
      agent.faults.send(Buffer.alloc(20_000_000))
      agent.disconnect('fin')
    },
    'a RST behind pieces that nobody reads': (agent, wire) => {
      wire.socket.pause()
      agent.faults.split(1_000)
      agent.faults.send(Buffer.alloc(20_000_000))
      agent.disconnect('rst')
    },
    'a client has ended its side': (_agent, wire) => {
      wire.socket.end()
    },
    'a stop that nobody has awaited': (agent) => {
      void agent.stop()
    },
    'its port was closed': (agent) => agent.faults.refuse(),
  }

  it.each(Object.entries(scenes))('after %s', async (_, scene) => {
    const agent = await TestAgent.start()
    using wire = await WireConnection.greeted(agent)
    await scene(agent, wire)
    await agent.restart()
    expect([agent.running, agent.connections]).toEqual([true, 0])
    await agent.stop()
    expect(await failureOf(connect({ port: agent.port }))).toMatchObject({ code: 'ECONNREFUSED' })
  })
})
