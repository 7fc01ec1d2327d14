import { deserialize, serialize } from 'node:v8'
import {
  checkInteger,
  checkOneOf,
  checkOptions,
  checkString,
  MAX_TIMEOUT,
  withDefaults,
} from '../../support/arguments'
import { type CommandName, COMMANDS } from '../../protocol/commands'
import type { WireValue } from '../../protocol/writer'

/** How a TCP connection ends: with a FIN (closed) or with a RST (reset). */
export type Ending = 'fin' | 'rst'

/** Refuses an ending that does not exist. */
export function checkedEnding(how: Ending): Ending {
  return checkOneOf(how, ['fin', 'rst'], 'the end of a connection')
}

/** Where and how a fault drops the connection. */
export interface Drop {
  how: Ending
  after: 'request' | 'header' | number
}

/** How an agent handles a request with a fault. */
interface FaultAction {
  delay?: number
  isSilent?: true
  reply?: { error: string; body: WireValue | undefined }
  bytes?: Uint8Array
  drop?: Drop
}

/**
 * Sets what goes wrong with requests of one command. `agent.faults.next(...)` and `agent.faults.every(...)` return a
 * `Fault`. `delay` can be combined with any other method.
 * @example
 * agent.faults.next('members').delay(50).drop('rst')
 */
export class Fault {
  /** @internal */
  constructor(private readonly action: FaultAction) {}

  /** Answers after this many milliseconds. As with a real agent, later requests on the same connection wait too. */
  delay(milliseconds: number): this {
    this.action.delay = checkInteger(milliseconds, 0, MAX_TIMEOUT, 'a delay')
    return this
  }

  /** Never answers this request or any later one on the same connection. Open streams go on. */
  silence(): this {
    this.action.isSilent = true
    return this
  }

  /**
   * Sends this reply and does not carry out the command. `body` has Serf's own field names, and is empty by default.
   * With an error, only `join` and the key commands send a body.
   */
  reply(reply: { error: string; body?: unknown }): this {
    const { error, body } = checkOptions(reply, { error: true, body: true }, 'a reply')
    // This throws for a value that cannot be sent, such as a function. jsdom has no `structuredClone`.
    const copy = deserialize(serialize(body)) as WireValue | undefined
    this.action.reply = { error: checkString(error, 'the error of a reply'), body: copy }
    return this
  }

  /** Sends these bytes and does not carry out the command. */
  send(bytes: Uint8Array): this {
    this.action.bytes = Buffer.from(bytes) // A wrong type throws here, and not only when a request arrives.
    return this
  }

  /**
   * Drops the connection with a FIN or a RST.
   * @param options.after How much of the reply the agent sends first: nothing (`'request'`, the default), the first
   *   header (`'header'`), or this many bytes, including later records. With `'request'`, the command is not carried
   *   out.
   */
  drop(how: Ending, options: { after?: 'request' | 'header' | number } = {}): this {
    const { after } = withDefaults(options, { after: 'request' }, 'the options of drop')
    if (after !== 'request' && after !== 'header') checkInteger(after, 0, Number.MAX_SAFE_INTEGER, 'after')
    this.action.drop = { how: checkedEnding(how), after }
    return this
  }
}

/** The connections and the port of an agent. */
interface Connections {
  readonly clients: Iterable<{ send(bytes: Uint8Array): void }>
  open(): Promise<void>
  close(): void
}

/**
 * Makes requests and connections of a {@link TestAgent} fail on demand.
 * @example
 * agent.faults.next('members').drop('rst', { after: 'header' })
 */
export class AgentFaults {
  /** @internal */
  bytesPerPiece: number | undefined
  private nextFaults: { command: CommandName | '*'; action: FaultAction }[] = []
  private readonly lastingFaults = new Map<CommandName | '*', FaultAction>()

  /** @internal */
  constructor(private readonly server: Connections) {}

  /** Plans a fault for the next request of this command (`'*'`: of any). A second call is for the second request. */
  next(command: CommandName | '*'): Fault {
    const action: FaultAction = {}
    this.nextFaults.push({ command: checkedCommand(command), action })
    return new Fault(action)
  }

  /**
   * Plans a fault for every request of this command (`'*'`: of all), until `clear`. If `next` has planned a fault for a
   * request, only that fault applies.
   */
  every(command: CommandName | '*'): Fault {
    const action: FaultAction = {}
    this.lastingFaults.set(checkedCommand(command), action)
    return new Fault(action)
  }

  /**
   * Sends everything from now on in pieces of this many bytes, each in its own TCP segment. Without an argument, sends
   * whole replies again.
   * @throws RangeError unless `bytesPerPiece` is an integer of at least 1.
   */
  split(bytesPerPiece?: number): void {
    if (bytesPerPiece !== undefined)
      checkInteger(bytesPerPiece, 1, Number.MAX_SAFE_INTEGER, 'the size of a piece')
    this.bytesPerPiece = bytesPerPiece
  }

  /** Sends these bytes to every client, whatever it has requested. */
  send(bytes: Uint8Array): void {
    const copy = Buffer.from(bytes)
    for (const client of this.server.clients) client.send(copy)
  }

  /** Refuses new connections until `accept`. Open connections stay. */
  refuse(): void {
    this.server.close()
  }

  /** Accepts new connections again, on the same port. */
  async accept(): Promise<void> {
    await this.server.open()
  }

  /** Ends all faults of `next`, `every` and `split`. */
  clear(): void {
    this.nextFaults = []
    this.lastingFaults.clear()
    this.bytesPerPiece = undefined
  }

  /** Returns the fault for a request of this command. Removes it if it was set with `next`. @internal */
  take(command: CommandName): FaultAction {
    const index = this.nextFaults.findIndex((fault) => ['*', command].includes(fault.command))
    const [next] = index < 0 ? [] : this.nextFaults.splice(index, 1)
    return next?.action ?? this.lastingFaults.get(command) ?? this.lastingFaults.get('*') ?? {}
  }
}

function checkedCommand(command: CommandName | '*'): CommandName | '*' {
  return checkOneOf(command, ['*', ...(Object.keys(COMMANDS) as CommandName[])], 'the command of a fault')
}
