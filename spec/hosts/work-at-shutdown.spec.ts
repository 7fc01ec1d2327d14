import { serfMembers, startCluster } from '../support/hosts/cluster'
import { SPEC_TIMEOUT } from '../support/hosts/eventually'
import { fromManual, pastedTogether, replaced } from '../support/hosts/manual'
import { needs } from '../support/run/needs'

const { it, describe } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

/**
 * A worker that follows the advice of shutting-down.md. Its work ends as late as it can, whatever the speed of the
 * machine: the query after `drain` has begun, and the deployments and the check after `drain` has closed the client.
 */
const WORKER = `
import { setImmediate } from 'node:timers/promises'
import { concatMap, exhaustMap, firstValueFrom, lastValueFrom, Subject, takeUntil, tap, timer } from 'rxjs'
import { respond } from 'serfx'

// Like a real pool, it keeps the process alive while it is open, and fails the work under way when it closes.
const pool = {
  sockets: setInterval(() => undefined, 1_000),
  async save(name) {
    await setImmediate()
    if (this.closed) throw new Error('the pool is closed')
    console.log('saved', name)
  },
  close() {
    this.closed = true
    clearInterval(this.sockets)
  },
}

const drained$ = new Subject()
const drained = firstValueFrom(drained$)

async function work(name) {
  console.log('began', name)
  await drained
  await pool.save(name)
  await firstValueFrom(secondClient.tags({ [name]: 'done' }))
}

async function answer() {
  console.log('began query')
  await firstValueFrom(client.draining$)
  await pool.save('query')
  return 'done'
}

const deployments$ = client.stream('user:deploy').pipe(
  tap(({ text }) => console.log('got', text)),
  concatMap(({ text }) => work(text)),
)
const checks$ = timer(0, 100).pipe(takeUntil(client.draining$), exhaustMap(() => work('check')))
const done = [deployments$, checks$].map((pipeline$) => lastValueFrom(pipeline$, { defaultValue: undefined }))
client.stream('query:slow').pipe(respond(answer)).subscribe()
client.stats().subscribe(() => console.log('ready'))`

const CALLBACK = `async () => {
  drained$.next()
  await Promise.all(done)
  pool.close()
  process.channel?.unref()
}`

/** Adds the worker to a program of the manual, with a second client that has the options of the first. */
function withWorker(program: string, callback: string): string {
  const withSecondClient = program.replace(/^const client = (.*)$/m, '$&\nconst secondClient = $1')
  return pastedTogether(replaced(withSecondClient, callback, CALLBACK), WORKER)
}

/** Sends SIGTERM while a deployment, a check and a query are under way, and two more deployments wait. */
async function stopDuringWork(code: string) {
  await using network = await startCluster(1, { config: () => ({ tags: {} }) })
  const host = network.host(1)
  const worker = host.run([process.execPath, host.write('worker.mjs', code)])
  await worker.printed('ready')
  for (const version of ['v1', 'v2', 'v3']) {
    await host.serf('event', '-coalesce=false', 'deploy', version).succeeded()
    await worker.printed(`got ${version}`)
  }
  const asker = host.node(`
    import { createClient } from 'serfx'
    createClient().ask('${host.name}', 'slow', '', { timeout: 60_000 }).subscribe(({ text }) => console.log(text))`)
  for (const name of ['v1', 'check', 'query']) await worker.printed(`began ${name}`)
  worker.signal('SIGTERM')
  return {
    status: await worker.ended(),
    stderr: worker.stderr,
    saved: worker.stdout.match(/(?<=^saved ).*/gm)?.sort(),
    answers: await asker.succeeded(),
    tags: (await serfMembers(host))[0]?.tags,
  }
}

describe.each([
  ['the program of "Drain a client"', 'drain.mjs', '() => process.channel?.unref()'],
  ['graceful-shutdown.mjs', 'graceful-shutdown.mjs', 'async () => process.channel?.unref()'],
] as const)('at SIGTERM, a worker in %s', (_, name, callback) => {
  const program = withWorker(fromManual(name), callback)

  it.concurrent('finishes its events, check and query, sets their tags, and ends by itself', async () => {
    expect(await stopDuringWork(program)).toEqual({
      status: 0,
      stderr: '',
      saved: ['check', 'query', 'v1', 'v2', 'v3'],
      answers: ['done'],
      tags: { check: 'done', v1: 'done', v2: 'done', v3: 'done' },
    })
  })

  it.concurrent('fails with CLOSED if its work uses the first client', async () => {
    const outcome = await stopDuringWork(replaced(program, 'secondClient.tags', 'client.tags'))
    expect(outcome.status).toBe(1)
    expect(outcome.stderr).toContain("code: 'CLOSED'")
    expect(outcome.tags).toEqual({})
  })

  it.concurrent('loses its events and its check if the pool closes without awaiting done', async () => {
    const outcome = await stopDuringWork(replaced(program, 'await Promise.all(done)', ''))
    expect(outcome.status).toBe(1)
    expect(outcome.stderr).toContain('Error: the pool is closed')
    expect(outcome.saved).toEqual(['query'])
  })
})
