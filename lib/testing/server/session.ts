import type { Subject } from 'rxjs'
import { AUTH_REQUIRED, HANDSHAKE_REQUIRED } from '../../protocol/agent-errors'
import { bodyFollows } from '../../protocol/call'
import { type CommandName, COMMANDS, isCommandName } from '../../protocol/commands'
import { INCOMPLETE, Reader } from '../../protocol/reader'
import { recordReader } from '../../protocol/record'
import { exactInteger, string } from '../../protocol/values'
import { encode, wireInteger } from '../../protocol/writer'
import type { ConnectedClient, Seq } from './connected-client'
import { RPC_HANDLERS } from '../commands'
import type { RpcContext } from '../commands/rpc-handler'
import type { AgentFaults, Drop } from './faults'
import type { AgentNode } from '../cluster/node'

/** A request of a client. */
export interface ReceivedRequest {
  /** Serf's name of the command, such as `members-filtered`. */
  command: string
  seq: number | bigint
  /** All fields of the body, with Serf's own names; `undefined` for a command without a body. */
  body: unknown
}

const MAX_REQUEST_BYTES = 64 * 1024 * 1024

const readHeader = recordReader<{ command: string; seq: Seq }>(() => ({ command: '', seq: 0 }), {
  Command: ['command', string],
  Seq: ['seq', exactInteger],
})

/** Carries out the requests of a client, one after another. */
export class Session {
  private readonly reader = new Reader(MAX_REQUEST_BYTES)
  /** Resolves when the last request has been carried out. */
  private lastRequest = Promise.resolve()

  constructor(
    private readonly agent: AgentNode,
    private readonly client: ConnectedClient,
    private readonly faults: AgentFaults,
    private readonly requests$: Subject<ReceivedRequest>,
  ) {
    client.socket.on('data', (chunk: Buffer) => this.read(chunk))
  }

  private read(chunk: Buffer): void {
    const { reader } = this
    reader.begin(Buffer.concat([reader.bytes.subarray(reader.start), chunk]))
    try {
      while (reader.at < reader.bytes.length) {
        const { command, seq } = readHeader(reader)
        const body = isCommandName(command) ? RPC_HANDLERS[command].readBody?.(reader) : undefined
        reader.nextMessage()
        this.inTurn(() => this.carryOut({ command, seq, body }))
      }
    } catch (error) {
      // If the request is incomplete, the rest arrives with the next chunk.
      if (error !== INCOMPLETE) this.inTurn(() => this.hangUp(error))
    }
  }

  /** Runs `action` after all earlier requests. */
  private inTurn(action: () => Promise<void>): void {
    this.lastRequest = this.lastRequest.then(action).catch((error: unknown) => this.hangUp(error))
  }

  /** Ends the connection without a reply, as Serf does when it cannot read a request or a pattern. */
  private hangUp(error: unknown): Promise<void> {
    this.agent.log.write('err', `agent.ipc: Failed to evaluate request: ${String(error)}`)
    return this.client.end('fin')
  }

  private async carryOut(request: ReceivedRequest): Promise<void> {
    if (!this.client.isOpen) return
    const { seq, body } = request
    const refusal = this.refusalOf(request.command)
    if (refusal !== undefined) {
      this.replyTo(seq)(refusal)
      return refusal === AUTH_REQUIRED ? undefined : this.client.end('fin')
    }
    const command = request.command as CommandName
    this.requests$.next(request)
    const { delay, isSilent, drop, bytes, reply } = this.faults.take(command)
    if (delay !== undefined) await new Promise<void>((resolve) => this.agent.after(delay, resolve))
    if (isSilent) await new Promise(() => undefined)
    if (drop?.after === 'request') return this.client.end(drop.how)
    const send = this.replyTo(seq, drop)
    if (bytes) this.client.send(bytes)
    else if (reply) {
      const hasBody = bodyFollows(COMMANDS[command].reply, reply.error)
      send(reply.error, hasBody ? (reply.body ?? {}) : undefined)
    } else
      RPC_HANDLERS[command].run({ agent: this.agent, client: this.client, seq, reply: send }, body as never)
  }

  /** The reason why the agent refuses this command, or `undefined` if there is none. */
  private refusalOf(command: string): string | undefined {
    if (!this.client.handshaken && command !== 'handshake') return HANDSHAKE_REQUIRED
    if (!this.client.authenticated && command !== 'handshake' && command !== 'auth') return AUTH_REQUIRED
    return isCommandName(command) ? undefined : 'Unsupported command'
  }

  /** Returns a function that sends replies and records. With `drop`, it ends the connection after the given byte. */
  private replyTo(seq: Seq, drop?: Drop): RpcContext['reply'] {
    /** How many more bytes to send before the connection ends. `undefined` means the bytes of the first header. */
    let bytesLeft = typeof drop?.after === 'number' ? drop.after : undefined
    return (error, body) => {
      const header = encode({ Error: error, Seq: wireInteger(seq) })
      const bytes = body === undefined ? header : Buffer.concat([header, encode(body)])
      if (!drop) {
        this.client.send(bytes)
        return
      }
      bytesLeft ??= header.length
      this.client.send(bytes.subarray(0, bytesLeft))
      bytesLeft = Math.max(bytesLeft - bytes.length, 0)
      if (bytesLeft === 0) void this.client.end(drop.how)
    }
  }
}
