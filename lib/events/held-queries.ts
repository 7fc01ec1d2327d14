import { ANSWER, type SendAnswer } from './event'

/** Makes `drain()` wait for the queries that are inside an operator. Other messages are ignored. */
export class HeldQueries {
  private readonly releases = new Map<object, ReturnType<SendAnswer['hold']>>()

  add<M extends object>(message: M): M {
    const answer = (message as { [ANSWER]?: SendAnswer })[ANSWER]
    if (answer && !this.releases.has(message)) this.releases.set(message, answer.hold())
    return message
  }

  /** Unless the query was `passedOn` to the next operator, `drain()` no longer expects this subscriber to answer. */
  release(message: object, { passedOn }: { passedOn: boolean }): void {
    this.releases.get(message)?.(passedOn)
    this.releases.delete(message)
  }

  /** For an unsubscribe. The subscriber may just have taken a query, as `firstValueFrom` does, and answer it later. */
  releaseAll(): void {
    for (const message of this.releases.keys()) this.release(message, { passedOn: true })
  }
}
