import '../run/built'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Host, type Subnet } from './host'
import { Namespaces } from './namespaces'

const root = join(__dirname, '../../..')

/**
 * Hosts on a bridge, without a route to anything else. Each network is separate, so all use the same addresses and the
 * default ports. Take it with `await using`. It does not need jest.
 *
 * With Linux's default for `gc_thresh3`, about 30 hosts can all talk to each other.
 */
export class Network {
  readonly hosts: Host[] = []

  private constructor(
    private readonly subnet: Subnet,
    private readonly folder: string,
    private readonly namespaces: Namespaces,
  ) {}

  /** Starts `size` hosts that run nothing. `startCluster` also starts their agents. */
  static async start(size: number, subnet: Subnet = 4): Promise<Network> {
    const folder = mkdtempSync(join(tmpdir(), 'serfx-hosts-'))
    let network: Network | undefined
    try {
      network = new Network(subnet, folder, await Namespaces.forNetwork(folder))
      await network.#build(size)
      return network
    } catch (error) {
      await network?.[Symbol.asyncDispose]()
      rmSync(folder, { recursive: true, force: true })
      throw error
    }
  }

  async #build(size: number): Promise<void> {
    mkdirSync(join(this.folder, 'node_modules'))
    symlinkSync(root, join(this.folder, 'node_modules/serfx'))
    symlinkSync(join(root, 'node_modules/rxjs'), join(this.folder, 'node_modules/rxjs'))
    await this.namespaces.ip('link add lan up type bridge', 'link add cut-off up type bridge')
    while (this.hosts.length < size) await this.addHost()
  }

  /** The host with this number, counted from 1 like the addresses. */
  host(number: number): Host {
    const host = this.hosts[number - 1]
    if (!host) throw new RangeError(`there is no host ${number}`)
    return host
  }

  async addHost(): Promise<Host> {
    const number = this.hosts.length + 1
    const host = new Host(number, this.subnet, join(this.folder, String(number)), this.namespaces)
    this.hosts.push(host)
    await host.powerOn()
    return host
  }

  /** Makes a partition: these hosts reach each other, but not the others. */
  cutOff(...hosts: Host[]): Promise<void> {
    return this.namespaces.ip(...hosts.map(({ link }) => `link set ${link} master cut-off`))
  }

  /** Ends the partition for these hosts. */
  heal(...hosts: Host[]): Promise<void> {
    return this.namespaces.ip(...hosts.map(({ link }) => `link set ${link} master lan`))
  }

  /** Each host drops this share of the packets that it receives. 0 ends it. */
  async losePackets(percent: number): Promise<void> {
    for (const host of this.hosts) await host.losePackets(percent)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.hosts.map((host) => host[Symbol.asyncDispose]()))
    await this.namespaces.end()
  }
}
