import { Child } from './child'

type Command = [string, ...string[]]

/** Other users than root may only make namespaces inside a user namespace, in which they count as root. */
const isRoot = process.getuid?.() === 0

/**
 * Namespaces of Linux that have no name, and exist as long as a shell in them waits for the end of its stdin. This
 * process has the other end of that pipe, so nothing is left behind however it ends, even by SIGKILL.
 */
export class Namespaces {
  private constructor(
    private readonly shell: Child,
    private readonly enterOptions: (pid: number) => string[],
  ) {}

  /** A network namespace. It removes `folder` at its end. */
  static async forNetwork(folder: string): Promise<Namespaces> {
    const unshare: Command = ['unshare', ...(isRoot ? [] : ['--user', '--map-root-user']), '--net']
    const shell = await startShell(unshare, 'echo ready; cat; rm -rf "$1"', folder)
    return new Namespaces(shell, () => ['--net'])
  }

  /**
   * A network, a host name, mounts and pids of their own. The shell is process 1, so the kernel kills all other
   * processes when it ends, including jobs. While it waits for `cat`, it also reaps orphans.
   */
  forHost(name: string, folder: string): Promise<Namespaces> {
    const unshare = ['unshare', '--net', '--uts', '--mount', '--pid', '--fork', '--mount-proc']
    const script = `
      hostname "$1"
      for file in hosts nsswitch.conf; do [ ! -e /etc/$file ] || mount --bind "$2/etc/$file" /etc/$file; done
      echo ready; cat; exit`
    const options = (pid: number): string[] => [
      '--net',
      '--uts',
      '--mount',
      `--pid=/proc/${pid}/ns/pid_for_children`,
    ]
    return startShell(this.enter(unshare), script, name, folder).then(
      (shell) => new Namespaces(shell, options),
    )
  }

  /** A process in these namespaces. `ip` accepts it in place of a name. */
  get pid(): number {
    // The pid of a process that has ended may belong to a process in the machine's own network by now.
    if (this.shell.status !== undefined) throw new Error('the namespaces have ended')
    return this.shell.pid
  }

  /** The command line that runs `command` in these namespaces. */
  enter(command: readonly string[]): Command {
    const user = isRoot ? [] : ['--user', '--preserve-credentials']
    return ['nsenter', `--target=${this.pid}`, ...user, ...this.enterOptions(this.pid), ...command]
  }

  /** Runs `ip` once for each line. */
  async ip(...lines: string[]): Promise<void> {
    const script = lines.map((line) => `ip ${line}`).join('\n')
    await new Child(script, this.enter(['sh', '-ec', script])).succeeded()
  }

  async end(): Promise<void> {
    this.shell.endInput()
    await this.shell.ended()
  }
}

async function startShell(prefix: Command, script: string, ...args: string[]): Promise<Child> {
  const shell = new Child('unshare', [...prefix, 'sh', '-ec', script, 'sh', ...args])
  await shell.printed('ready').catch((error: unknown) => {
    shell.endInput()
    // without-programs.ts looks for these words.
    throw new Error(`cannot make namespaces: ${String(error)}`)
  })
  return shell
}
