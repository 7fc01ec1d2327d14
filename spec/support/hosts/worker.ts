import type { Child } from './child'
import type { Host } from './host'
import { fromManual, replaced } from './manual'

/**
 * Like a real pool, it keeps the process alive, fails the work under way when it closes, and closes only once. A task
 * waits for a file that is named after its first word, so the spec decides when it ends, however slow the machine is.
 */
const POOL = `const pool = {
  sockets: setInterval(() => undefined, 1_000),
  async run(task) {
    console.log('began', task)
    if (task === 'deploy broken') throw new Error('the release is broken')
    while (!this.closed && !existsSync(task.split(' ')[0])) await sleep(10)
    if (this.closed) throw new Error('the pool has closed during ' + task)
    console.log('pool: finished', task)
  },
  async end() {
    if (this.closed) throw new Error('the pool is closed twice')
    this.closed = true
    clearInterval(this.sockets)
    console.log('pool: closed')
  },
}`

const PROGRESS = `
import { existsSync } from 'node:fs'
client.stream('user:deploy').subscribe(({ text }) => console.log('got', text))
client.status$.subscribe((status) => console.log('client:', status))
client.stats().subscribe(() => console.log('listening'))
`

/** The manual's worker.mjs with that pool. It prints what a spec needs to wait for. */
export function workerCode(): string {
  const code = fromManual('worker.mjs')
  const [pool = 'a pool'] = /^const pool = \{[\s\S]*?^\}/m.exec(code) ?? []
  // A signal listener of our own would keep the process alive where the program has none.
  const printing = replaced(code, 'function finish() {', "function finish() { console.log('finishing')")
  return replaced(printing, pool, POOL) + PROGRESS
}

/** A running program that contains `workerCode`, and the programs that talk to it. */
export class BusyWorker {
  private constructor(
    private readonly host: Host,
    readonly program: Child,
    /** Has sent the query `status`, and prints the answer. */
    readonly asker: Child,
    private readonly listener: Child,
  ) {}

  /** Starts the file, and waits until v1, a round and a query are under way, and v2 and v3 wait. */
  static async start(host: Host, file: string, earlierVersions: readonly string[] = []): Promise<BusyWorker> {
    const program = host.run([process.execPath, file])
    // It uses the worker's agent, because gossip does not keep events in order.
    const listener = host.node(`
      import { createClient } from 'serfx'
      const client = createClient()
      client.stream('user:deployed').subscribe(({ text }) => console.log('report:', text))
      client.stats().subscribe(() => console.log('listening'))`)
    for (const child of [program, listener]) await child.printed('listening')
    for (const version of [...earlierVersions, 'v1', 'v2', 'v3']) {
      await host.serf('event', '-coalesce=false', 'deploy', version).succeeded()
      await program.printed(`got ${version}`)
    }
    const asker = host.node(`
      import { createClient } from 'serfx'
      createClient().ask('${host.name}', 'status', '', { timeout: 90_000 }).subscribe(({ text }) => console.log(text))`)
    for (const task of ['deploy v1', 'clean-up', 'status']) await program.printed(`began ${task}`)
    return new BusyWorker(host, program, asker, listener)
  }

  /** Sends SIGTERM, and waits until that has led to a call of `finish`. */
  async terminate(): Promise<void> {
    const calls = this.program.lines.filter((line) => line === 'finishing').length
    this.program.signal('SIGTERM')
    await this.program.printed(new RegExp(`(finishing[^]*){${calls + 1}}`))
  }

  /** Lets the query end, and waits until the drain is over, so that the remaining work outlasts the client. */
  async releaseQuery(): Promise<void> {
    await this.#release('status', 'status')
    await this.untilDrained()
  }

  releaseDeployments(): Promise<void> {
    return this.#release('deploy', 'deploy v3')
  }

  releaseRound(): Promise<void> {
    return this.#release('clean-up', 'clean-up')
  }

  untilDrained(): Promise<void> {
    return this.program.printed('client: closed')
  }

  /** Waits for the end. Returns the status, what the pool has done, and the first line of each logged error. */
  async outcome(): Promise<{ status: Child['status']; pool: string[]; errors: string[] }> {
    const status = await this.program.ended()
    const { stdout, stderr } = this.program
    return { status, pool: stdout.match(/(?<=^pool: ).*/gm) ?? [], errors: stderr.match(/^[^\s}].*/gm) ?? [] }
  }

  /** All reports that the agent has received. One more event marks their end. */
  async reports(): Promise<string[]> {
    await this.host.serf('event', '-coalesce=false', 'deployed', 'end').succeeded()
    await this.listener.printed('report: end')
    return this.listener.stdout.match(/(?<=^report: ).*/gm)?.slice(0, -1) ?? []
  }

  async #release(file: string, lastTask: string): Promise<void> {
    this.host.write(file, '')
    await this.program.printed(`pool: finished ${lastTask}`)
  }
}
