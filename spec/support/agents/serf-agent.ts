import { isUtf8 } from 'node:buffer'
import { execFile, spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { exactBytes } from '../../../lib/support/exact-text'
import { freePort } from './free-port'
import { opened } from './opened'
import { stopProcess } from '../run/processes'
import { block } from '../time/blocked'
import { until } from '../time/until'

export interface SerfAgentOptions {
  name?: string
  tags?: Record<string, string>
  authKey?: string
  /** The gossip key in base64. */
  encryptKey?: string | undefined
  /** Default: `local`, with which specs wait less. */
  profile?: 'local' | 'lan' | 'wan'
  /** More settings for the agent's configuration file, by Serf's names, such as `event_handlers`. */
  config?: Record<string, unknown>
  /** More variables for the environment of the agent, which its handlers inherit. */
  env?: Record<string, string>
  /** The working directory of the agent and its handlers. Default: that of this process. */
  cwd?: string
  /** The ports to listen on, for an agent that takes the place of another. Default: free ports. */
  port?: number
  bindPort?: number
  /**
   * For `reload()`. The agent then starts with SIGHUP ignored, because Serf accepts RPC connections before it handles
   * signals. Source: agent/command.go, `Run`.
   */
  reloadable?: boolean
}

/** How Unix and Windows say that a port is taken. */
const IN_USE = /address already in use|Only one usage of each socket address/

/** The agents that run, and the folder of each. */
const running = new Map<ChildProcess, string>()
process.once('exit', () => {
  for (const [child, folder] of running) {
    child.kill('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  }
})

/** A real `serf agent` on loopback. The program is $SERF_BIN, or else `serf` in the PATH. */
export class SerfAgent {
  readonly host = '127.0.0.1'
  /** What it has written to stdout and stderr so far. */
  log = ''
  #stopping = false
  readonly #exited: Promise<void>

  private constructor(
    readonly name: string,
    readonly port: number,
    /** The address that other agents join: `127.0.0.1:PORT`. */
    readonly gossip: string,
    readonly authKey: string | undefined,
    private readonly child: ChildProcess,
    private readonly folder: string,
    private readonly options: SerfAgentOptions,
  ) {
    for (const output of [child.stdout, child.stderr])
      output?.on('data', (text) => (this.log += String(text)))
    this.#exited = new Promise((resolve) => {
      child.once('exit', () => {
        running.delete(child)
        resolve()
      })
      child.once('error', (error) => {
        this.log += `${error.message}\n`
        running.delete(child)
        resolve()
      })
    })
  }

  static async start(options: SerfAgentOptions = {}): Promise<SerfAgent> {
    for (let attempt = 1; ; attempt++) {
      const agent = await SerfAgent.#launch(options)
      try {
        await until(`agent ${agent.name} accepts RPC connections`, () => agent.#accepts())
        return agent
      } catch (error) {
        const inUse = IN_USE.test(agent.log) && options.port === undefined
        agent.#stopping = true
        await agent.stop()
        if (!inUse || attempt === 5) throw error
      }
    }
  }

  static async #launch(options: SerfAgentOptions): Promise<SerfAgent> {
    const { name = 'node-a', tags = {}, authKey, encryptKey, config = {}, env = {}, cwd } = options
    const serf = process.env['SERF_BIN'] ?? 'serf'
    const ignoresSighup = options.reloadable && process.platform !== 'win32'
    // Each shell has its own words for a missing program, and without-programs.ts looks for Node's.
    if (ignoresSighup) await promisify(execFile)(serf, ['version'])
    const port = options.port ?? (await freePort())
    const bindPort = options.bindPort ?? (await freePort())
    const folder = mkdtempSync(join(tmpdir(), 'serfx-agent-'))
    const file = join(folder, 'agent.json')
    writeFileSync(file, JSON.stringify({ tags, rpc_auth: authKey, encrypt_key: encryptKey, ...config }))
    const gossip = `127.0.0.1:${bindPort}`
    const command = withNodeName(name, [
      serf,
      'agent',
      `-bind=${gossip}`,
      `-rpc-addr=127.0.0.1:${port}`,
      `-profile=${options.profile ?? 'local'}`,
      `-config-file=${file}`,
    ])
    const [program, ...args] = ignoresSighup
      ? ['sh', '-c', `trap '' HUP; exec "$0" "$@"`, ...command]
      : command
    const child = spawn(program, args, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, ...env },
      cwd,
    })
    running.set(child, folder)
    const agent = new SerfAgent(name, port, gossip, authKey, child, folder, { ...options, port, bindPort })
    // If Serf is missing, the log must say so before anybody reads it: without-programs.ts looks for that error.
    await once(child, 'spawn').catch(() => undefined)
    return agent
  }

  get pid(): number {
    return this.child.pid ?? -1
  }

  get alive(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null && this.child.pid !== undefined
  }

  #accepts(): Promise<boolean> {
    this.expectAlive()
    const accepted = opened(this).then((connection) => connection.close())
    return accepted.then(
      () => true,
      () => false,
    )
  }

  /** Throws an error with the end of the log if the agent has died on its own, since the spec is then not at fault. */
  expectAlive(): void {
    if (this.#stopping || this.alive) return
    throw new Error(
      `agent ${this.name} died on its own (exit ${this.child.exitCode ?? this.child.signalCode ?? 'unknown'}):\n${this.log.slice(-3000)}`,
    )
  }

  signal(signal: NodeJS.Signals): void {
    if (this.alive) this.child.kill(signal)
  }

  /**
   * Repeats SIGHUP until the agent logs that it reloads its configuration, which resets its tags. That reload may not
   * have ended yet, and the repeated signals may cause more.
   */
  async reload(): Promise<void> {
    if (!this.options.reloadable) throw new Error('reload() needs the option reloadable')
    const { length } = this.log
    await until(`agent ${this.name} reloads`, () => {
      this.expectAlive()
      if (this.log.includes('Reloading configuration', length)) return true
      this.signal('SIGHUP')
      return false
    })
  }

  /** Stops it with SIGSTOP, until SIGCONT, and waits until it has stopped. */
  async freeze(): Promise<void> {
    await stopProcess(this.pid)
  }

  /** Resolves when the process has ended, whoever ended it. */
  exited(): Promise<void> {
    this.#stopping = true
    return this.#exited
  }

  /** Kills it with SIGKILL and waits for its end. Throws if it had died on its own before. */
  async stop(): Promise<void> {
    try {
      this.expectAlive()
    } finally {
      this.#stopping = true
      // Wine can keep a socket open if its process is killed during a read. No condition tells us that the agent is
      // idle, so this has to be a pause.
      if (process.platform === 'win32' && this.alive) block(100)
      this.signal('SIGKILL')
      await this.#exited
      rmSync(this.folder, { recursive: true, force: true })
    }
  }

  /** Kills it with SIGKILL and starts it again on the same ports. */
  async restarted(): Promise<SerfAgent> {
    await this.stop()
    return SerfAgent.start(this.options)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }
}

/** Node passes only UTF-8 to a program, so a name in Latin-1 needs Unix's shell. */
function withNodeName(name: string, command: [string, ...string[]]): [string, ...string[]] {
  const bytes = exactBytes(name)
  if (isUtf8(bytes)) return [...command, `-node=${name}`]
  const escaped = Array.from(bytes, (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('')
  return ['sh', '-c', `exec "$0" "$@" "-node=$(printf '${escaped}')"`, ...command]
}
