import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { publishReplay, refCount } from 'rxjs'
import { connect, createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { freePort } from '../support/agents/free-port'
import { observe } from '../support/observe/recording'
import { failureOf } from '../support/observe/failure'
import { valueOf } from '../support/observe/values'
import { needs } from '../support/run/needs'
import { packedFolder } from '../support/run/packed'
import { runScript } from '../support/run/run-script'
import { until } from '../support/time/until'

/** Runs a program in a process of its own. Returns the methods that its warnings name, and the events that it sent. */
async function run(body: string) {
  await using agent = await TestAgent.start()
  const requests = observe(agent.requests$)
  const file = join(mkdtempSync(join(packedFolder(), 'mistake-')), 'program.mjs')
  const head = `
    import { once } from 'node:events'
    import { concat, defer, firstValueFrom, iif, lastValueFrom, map, mergeAll, mergeMap, of, timer } from 'rxjs'
    import { connect, createClient, respond } from 'serfx'
    const client = createClient()`
  writeFileSync(file, `${head}\n${body}`)
  const env = { SERF_RPC_ADDR: `${agent.host}:${agent.port}` }
  // Five of these programs start at once, which is slow on a busy machine.
  const { status, stderr } = await runScript(file, { env }, 50_000)
  expect(stderr).not.toContain('Error')
  const warned = Array.from(stderr.matchAll(/SerfxWarning: (\w+)\(\) .*firstValueFrom/g), ([, name]) => name)
  await until('the agent has read everything', () => agent.connections === 0)
  expect(stderr.match(/SerfxWarning:/g) ?? []).toHaveLength(warned.length)
  return { status, warned, events: requests.values.filter(({ command }) => command === 'event').length }
}

it.concurrent.each([
  [
    'is awaited',
    "await client.event('a'); await client.event('b'); await client.drain()",
    ['event', 'drain'],
  ],
  ['is awaited before process.exit', "await client.event('a'); process.exit(0)", ['event']],
  [
    'is awaited after a pipe',
    'await client.members().pipe(map(String)); await firstValueFrom(client.stats())',
    ['members'],
  ],
  ['is all that a program has', "client.stream('query').pipe(respond(() => 'pong'))", ['stream']],
  [
    'has an effect and is awaited, while the program goes on',
    "client.stream().subscribe(); await client.event('a'); await once(process, 'warning'); client.close()",
    ['event'],
  ],
  [
    'has no connection yet when the process exits',
    "client.event('a').subscribe(); process.nextTick(process.exit)",
    ['event'],
  ],
  [
    'is subscribed just before process.exit',
    "client.event('a').subscribe(); await client.close(); process.exit(0)",
    ['event'],
  ],
  [
    'fails at once after a rejected key, just before process.exit',
    `const { event, stats } = createClient({ authKey: 'wrong' })
     await firstValueFrom(stats()).catch(String)
     event('a').subscribe()
     process.exit(0)`,
    ['event'],
  ],
  [
    'fails at once in the option socket, just before process.exit',
    "createClient({ socket() { throw 'no certificate' } }).event('a').subscribe(); process.exit(0)",
    ['event'],
  ],
  ['is connect with a callback', 'connect({}, (error, connection) => {})', ['connect']],
  [
    'is the listener of a signal',
    "process.on('SIGTERM', client.drain).emit('SIGTERM', 'SIGTERM', 15); await firstValueFrom(client.stats())",
    ['drain'],
  ],
  [
    'is an answer, while the program goes on',
    `client.stream('query').subscribe((query) => query.respond('pong'))
     client.query('ping').subscribe({ error() {} })
     await once(process, 'warning')
     client.close()`,
    ['respond'],
  ],
])('a command that %s sends nothing, and causes one warning', async (_, body, warned) => {
  expect(await run(body)).toEqual({ status: 0, warned, events: 0 })
})

// On Windows, the socket can connect before `setImmediate` runs.
needs('unix').it.concurrent('a command that is still connecting at the exit causes one warning', async () => {
  const body = "client.event('a').subscribe(); setImmediate(process.exit)"
  expect(await run(body)).toEqual({ status: 0, warned: ['event'], events: 0 })
})

it.concurrent('events that still wait for room at the exit cause one warning', async () => {
  const body = `
    await firstValueFrom(client.stats())
    for (let count = 0; count < 200; count++) client.event('a').subscribe()
    process.exit(0)`
  expect(await run(body)).toMatchObject({ status: 0, warned: ['event'] })
})

it.concurrent('a program that subscribes to its commands gets no warning', async () => {
  const body = `
    await lastValueFrom(defer(async () => client.event('a')).pipe(mergeAll()))
    const event$ = await (async () => client.event('b'))()
    await lastValueFrom(event$)
    await lastValueFrom(concat(timer(1_500), client.event('c')))
    await lastValueFrom(connect(async ({ event }) => event('d')))
    await firstValueFrom(client.event('e'))
    const unused$ = client.membership()
    process.exit(0)`
  expect(await run(body)).toEqual({ status: 0, warned: [], events: 5 })
})

it.concurrent.each([
  [
    'an answer after slow work',
    `client.stream('query').pipe(mergeMap((query) => concat(timer(1_300), query.respond('done')))).subscribe()
     await firstValueFrom(client.query('work', '', { timeout: 20_000 }))
     client.close()`,
  ],
  [
    'one of two answers',
    `client.stream('query').pipe(mergeMap((q) => iif(() => true, q.respond('yes'), q.respond('no')))).subscribe()
     await lastValueFrom(client.query('work', '', { timeout: 5_200 }))
     client.close()`,
  ],
  [
    'an event that is never needed',
    `const alert$ = () => iif(() => false, client.event('alert'), of('fine'))
     await lastValueFrom(concat(client.stats(), alert$(), timer(1_100), defer(alert$), timer(1_100), defer(alert$)))`,
  ],
  [
    'a provider that a framework awaits',
    `const members$ = await (async () => client.membership())()
     await lastValueFrom(timer(1_300))
     await firstValueFrom(members$)`,
  ],
  [
    'a command that has failed before process.exit',
    "client.close(); await firstValueFrom(client.event('a')).catch(String); process.exit(0)",
  ],
])('a command that waits for its turn causes no warning: %s', async (_, body) => {
  expect(await run(body)).toEqual({ status: 0, warned: [], events: 0 })
})

it.concurrent.each(["event('a')", "tags({ role: 'web' })"])(
  '%s causes no warning if it was awaited, and the connection was refused',
  async (command) => {
    const body = `
      const down = createClient({ host: '127.0.0.1', port: ${await freePort()} })
      const code = await firstValueFrom(down.${command}).catch(({ code }) => code)
      process.exit(code === 'ECONNREFUSED' ? 0 : 1)`
    expect(await run(body)).toEqual({ status: 0, warned: [], events: 0 })
  },
)

// Other systems can report the refusal in a later turn.
needs('linux').it.concurrent.each([
  ['subscribe()', ['event']],
  ['subscribe(() => {})', ['event']],
  ['subscribe({ complete() {} })', ['event']],
  ['pipe(timeout(9_000)).subscribe()', ['event']],
  ['subscribe({ error() {} })', []],
  ['subscribe(null, () => {})', []],
])('a refused event with %s, and then a drain and process.exit, warns of %j', async (ending, warned) => {
  const body = `
    const { timeout } = await import('rxjs')
    const down = createClient({ host: '127.0.0.1', port: ${await freePort()} })
    down.event('a').${ending}
    await firstValueFrom(down.drain())
    process.exit(0)`
  expect(await run(body)).toEqual({ status: 0, warned, events: 0 })
})

needs('linux').describe.each([
  ["merge(down.tags({ state: 'stopped' }), down.event('a'))", ['tags', 'event']],
  ["concat(down.event('a'), down.event('b'))", ['event']],
  ["of('a', 'b').pipe(mergeMap((name) => down.event(name)))", ['event']],
  ["of('a', 'b').pipe(concatMap((name) => down.event(name).pipe(map(String))))", ['event']],
])('if %s is refused, and the program drains and exits', (batch, warned) => {
  it.concurrent.each([
    ['batch$.subscribe()', warned],
    ['batch$.subscribe({ error() {} })', []],
    ['await lastValueFrom(batch$).catch(String)', []],
  ])('%s warns of %j', async (subscribe, expected) => {
    const body = `
      const { concatMap, merge } = await import('rxjs')
      const down = createClient({ host: '127.0.0.1', port: ${await freePort()} })
      const batch$ = ${batch}
      ${subscribe}
      await firstValueFrom(down.drain())
      process.exit(0)`
    expect(await run(body)).toEqual({ status: 0, warned: expected, events: 0 })
  })
})

it.concurrent.each(['process.exit()', 'setImmediate(process.exit)'])(
  'a connected program sends an event right before %s',
  async (exit) => {
    const body = `await lastValueFrom(concat(client.stats(), timer(50))); client.event('bye').subscribe(); ${exit}`
    expect(await run(body)).toEqual({ status: 0, warned: [], events: 1 })
  },
)

it('the process gets one listener of exit, however often serfx is loaded', () => {
  createClient().members()
  const before = process.listenerCount('exit')
  jest.isolateModules(() => {
    const again = jest.requireActual<{ createClient: typeof createClient }>('serfx')
    expect(again.createClient).not.toBe(createClient)
    again.createClient().members()
  })
  expect(process.listenerCount('exit')).toBe(before)
})

it('connect emits the values of the Observable that an async function returns, and refuses no result', async () => {
  await using agent = await TestAgent.start({ name: 'web-1' })
  const options = { port: agent.port, authKey: '' }
  const members = await valueOf(connect(options, ({ members }) => Promise.resolve(members())))
  expect(members.map(({ name }) => name)).toEqual(['web-1'])
  await expect(failureOf(connect(options, () => undefined as never))).rejects.toThrow(
    'must return an Observable',
  )
})

it('a command works with the operators that borrow its lift', async () => {
  await using agent = await TestAgent.start()
  using client = createClient({ port: agent.port, authKey: '' })
  // eslint-disable-next-line @typescript-eslint/no-deprecated -- many programs still use them
  const shared$ = client.members().pipe(publishReplay(1), refCount())
  expect(await valueOf(shared$)).toHaveLength(1)
})
