import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { constants } from 'node:os'
import { dirname } from 'node:path'
import { endProcess, processStatus } from '../run/processes'
import { until } from '../time/until'
import { DEADLINE } from './eventually'

export type Environment = Record<string, string>

/** Scripts find the `node` that runs the specs. On Debian, only root has the folders of `ip` and `nft` in its PATH. */
export const PATH = [dirname(process.execPath), process.env['PATH'], '/usr/sbin', '/sbin'].join(':')

/** A process that `nsenter` or `unshare` runs in namespaces, and its output. */
export class Child {
  stdout = ''
  stderr = ''
  /** The exit status, or the signal that has ended the process. `undefined` while it runs. */
  status: number | string | undefined
  readonly #process: ChildProcessWithoutNullStreams

  constructor(
    private readonly name: string,
    [program, ...args]: readonly [string, ...string[]],
    env: Environment = {},
  ) {
    // Detached, so that Ctrl-C does not interrupt the clean-up that `Namespaces` begins when this process ends.
    this.#process = spawn(program, args, { env: { PATH, ...env }, detached: true })
    this.#process.stdout.setEncoding('utf8').on('data', (text: string) => (this.stdout += text))
    this.#process.stderr.setEncoding('utf8').on('data', (text: string) => (this.stderr += text))
    this.#process.stdin.on('error', () => undefined)
    this.#process.on('error', ({ message }) => (this.stderr += message))
    this.#process.on('close', (code, signal) => (this.status = code ?? String(signal)))
  }

  /** The pid of `nsenter` or `unshare`. */
  get pid(): number {
    return this.#process.pid ?? NaN
  }

  /** The complete lines of stdout so far. */
  get lines(): string[] {
    return this.stdout.split('\n').slice(0, -1)
  }

  /** Waits until stdout contains this text, or matches this pattern. */
  async printed(expected: string | RegExp, deadline = DEADLINE): Promise<void> {
    const isThere = (): boolean =>
      typeof expected === 'string' ? this.stdout.includes(expected) : expected.test(this.stdout)
    await this.#until(`print ${String(expected)}`, () => isThere() || this.status !== undefined, deadline)
    if (!isThere()) throw this.#failure(`has ended before it printed ${String(expected)}`)
  }

  /** Waits for the end, and returns the status. */
  async ended(deadline = DEADLINE): Promise<Child['status']> {
    await this.#until('end', () => this.status !== undefined, deadline)
    return this.status
  }

  /** Waits for the end, and returns the lines of stdout. Throws unless the status is 0 and stderr is empty. */
  async succeeded(deadline = DEADLINE): Promise<string[]> {
    if ((await this.ended(deadline)) !== 0 || this.stderr !== '') throw this.#failure('has failed')
    return this.lines
  }

  /** Waits until the program has a handler for this signal, or has ended. */
  async catches(signal: NodeJS.Signals): Promise<void> {
    const bit = 1n << BigInt(constants.signals[signal] - 1)
    const caught = () => BigInt(`0x${processStatus(this.#program() ?? NaN)?.['SigCgt'] ?? 0}`)
    await this.#until(`catch ${signal}`, () => (caught() & bit) !== 0n || this.status !== undefined, DEADLINE)
  }

  /** Sends a signal to the program. */
  signal(signal: 'SIGHUP' | 'SIGINT' | 'SIGTERM' | 'SIGKILL'): void {
    const program = this.#program()
    if (program === undefined) throw this.#failure(`is not running, and cannot get ${signal}`)
    endProcess(program, signal)
  }

  endInput(): void {
    this.#process.stdin.end()
  }

  /** The pid of the program. It is the child of `nsenter`, which does not pass signals on. */
  #program(): number | undefined {
    const isChild = (pid: number): boolean => pid > 0 && processStatus(pid)?.['PPid'] === String(this.pid)
    return this.status === undefined ? readdirSync('/proc').map(Number).find(isChild) : undefined
  }

  async #until(what: string, condition: () => boolean, deadline: number): Promise<void> {
    await until(what, condition, deadline).catch(() => {
      throw this.#failure(`did not ${what} within ${deadline} ms`)
    })
  }

  #failure(what: string): Error {
    const output = `stdout:\n${this.stdout.slice(-3_000)}\nstderr:\n${this.stderr.slice(-3_000)}`
    return new Error(`${this.name} ${what} (status: ${this.status ?? 'running'})\n${output}`)
  }
}
