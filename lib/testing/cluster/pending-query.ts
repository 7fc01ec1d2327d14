import { encode, type WireValue } from '../../protocol/writer'

/** `serf reachability` sends this query. Every node acknowledges it, and no client sees it. */
export const PING = '_serf_ping'

/** A query at one node. A handler of the test or a client can answer it once, until the deadline. */
export class PendingQuery {
  readonly type = 'query'
  private answered = false
  private ended = false

  constructor(
    /** The node that receives the query. */
    readonly node: string,
    readonly name: string,
    readonly payload: Buffer | null,
    readonly ltime: number,
    private readonly sizeLimit: number,
    private readonly onAnswer: (payload: Buffer | null) => void,
  ) {}

  /** Sends the answer of the node, or returns the reason why the agent refuses it. */
  respond(payload: Buffer | null): string | undefined {
    if (this.answered) return 'response already sent'
    if (this.ended) return 'response is past the deadline'
    if (messageSize('response', this.node, payload) > this.sizeLimit) {
      return `response exceeds limit of ${this.sizeLimit} bytes`
    }
    this.answered = true
    this.onAnswer(payload)
    return undefined
  }

  /** Refuses answers from now on, because the deadline has passed. */
  end(): void {
    this.ended = true
  }
}

/** The reason why Serf refuses to send a query, or `undefined` if there is none. */
export function queryRefusal(
  { querySizeLimit }: { readonly querySizeLimit: number },
  name: string,
  payload: Buffer | null,
  filters: WireValue = [],
): string | undefined {
  if (name.startsWith('_serf_') && name !== PING) return "Queries cannot contain the '_serf_' prefix"
  return messageSize('query', name, payload, filters) > querySizeLimit
    ? `query exceeds limit of ${querySizeLimit} bytes`
    : undefined
}

/** The answer of a client to a query of another node. */
export interface CapturedAnswer {
  payload: Buffer
  /** `payload` as UTF-8. */
  text: string
}

/** The payload in the form in which tests get it. */
export function contentOf(payload: Buffer | null): { payload: Buffer; text: string } {
  const bytes = payload ?? Buffer.alloc(0)
  return { payload: bytes, text: bytes.toString() }
}

/** How many bytes Serf's own messages have besides the values in them. Measured on serf 0.9.4. */
const OVERHEAD = { event: 25, query: 101, response: 36 }

/** The size of the message in which Serf sends these values to other nodes. Serf limits the size of this message. */
export function messageSize(kind: keyof typeof OVERHEAD, ...values: WireValue[]): number {
  return OVERHEAD[kind] + encode(values).length
}
