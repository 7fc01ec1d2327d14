import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Child, type Environment } from './child'
import type { Namespaces } from './namespaces'

export type Family = 4 | 6

/** The addresses of a network: private ones of a family, or IPv4 addresses like those of rented servers. */
export type Subnet = Family | 'public'

// 203.0.113.0/24 is reserved for examples, and Serf does not count it as private (go-sockaddr, `GetPrivateIP`).
const PREFIXES: Record<Subnet, string> = { 4: '10.0.0.', 6: 'fd00::', public: '203.0.113.' }

/** A machine with one network interface. Get it from `Network`. */
export class Host {
  /** As long as the names that EC2 gives. */
  readonly name: string
  /** `10.0.0.1`, `fd00::1` or `203.0.113.1` for the first host. */
  readonly address: string
  /** The variables of every program that starts here from now on. */
  readonly env: Environment
  /** The name of this host's port at the bridge. */
  readonly link: string
  private readonly family: Family
  #namespaces: Namespaces | undefined

  constructor(
    readonly number: number,
    subnet: Subnet,
    /** The host's disk, and the working directory of its programs. It survives a power failure. */
    readonly folder: string,
    private readonly network: Namespaces,
  ) {
    this.name = `i-0a1b2c3d4e5f6${String(number).padStart(4, '0')}.eu-central-1.compute.internal`
    this.address = `${PREFIXES[subnet]}${number}`
    this.family = subnet === 6 ? 6 : 4
    this.env = { HOME: folder }
    this.link = `host${number}`
    this.write('/etc/hosts', '127.0.0.1 localhost\n::1 localhost\n')
    // Without this, a resolver such as systemd's could be asked for names, through a socket in the file system.
    this.write('/etc/nsswitch.conf', 'passwd: files\ngroup: files\nhosts: files\n')
  }

  /** The address as it is written before a port. */
  get urlHost(): string {
    return this.family === 4 ? this.address : `[${this.address}]`
  }

  /** Writes an executable file below `folder`, and returns its path. Only `/etc/hosts` also appears under that name. */
  write(file: string, text: string): string {
    const path = join(this.folder, file)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text, { mode: 0o755 })
    return path
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), 'utf8')
  }

  /** Starts a program. It ends with the host at the latest. */
  run(command: readonly string[], env: Environment = {}): Child {
    const entered = this.#running().enter(['sh', '-c', 'cd "$0" && exec "$@"', this.folder, ...command])
    const child = new Child(`${command.join(' ').slice(0, 200)} on host ${this.number}`, entered, {
      ...this.env,
      ...env,
    })
    child.endInput()
    return child
  }

  /** Starts an ES module, which can import `serfx` as it was built last, and `rxjs`. */
  node(code: string, env: Environment = {}): Child {
    return this.run([process.execPath, '--input-type=module', '--eval', code], env)
  }

  /** Starts `serf` with these arguments. */
  serf(...args: string[]): Child {
    return this.run([process.env['SERF_BIN'] ?? 'serf', ...args])
  }

  /** Drops this share of the packets that arrive from all other hosts, or from one. It replaces the earlier setting. */
  async losePackets(percent: number, from?: Host): Promise<void> {
    const sender = from ? `${this.family === 4 ? 'ip' : 'ip6'} saddr ${from.address}` : ''
    // nft refuses to compare the random number with a number that is out of its range.
    const share = percent < 100 ? `numgen random mod 1000 < ${Math.round(percent * 10)}` : ''
    const commands = [
      'add table inet loss',
      'add chain inet loss input { type filter hook input priority 0; }',
      'flush chain inet loss input',
      `add rule inet loss input iifname eth0 ${sender} ${share} drop`,
    ]
    await this.run(['nft', commands.join('; ')]).succeeded()
  }

  /** Boots the host. It runs no programs, loses no packets, and knows none of its earlier connections. */
  async powerOn(): Promise<void> {
    const namespaces = (this.#namespaces = await this.network.forHost(this.name, this.folder))
    // The same hardware address at each boot, because the other hosts remember it.
    const mac = `02:00:00:00:00:${this.number.toString(16).padStart(2, '0')}`
    await this.network.ip(
      `link add ${this.link} up master lan type veth peer name eth0 address ${mac} netns ${namespaces.pid}`,
    )
    await namespaces.ip(
      `address add ${this.address}${this.family === 4 ? '/24' : '/64 nodad'} dev eth0`,
      'link set lo up',
      'link set eth0 up',
    )
  }

  /** Ends all programs. The link goes first, so that no other host learns that their connections are closed. */
  async powerOff(): Promise<void> {
    await this.network.ip(`link delete ${this.link}`)
    await this[Symbol.asyncDispose]()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#namespaces?.end()
    this.#namespaces = undefined
  }

  #running(): Namespaces {
    if (!this.#namespaces) throw new Error(`host ${this.number} has no power`)
    return this.#namespaces
  }
}
