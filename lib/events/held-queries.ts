import { ANSWER, type SendAnswer } from './event'

/** Makes `drain()` wait for the queries that are inside an operator. Other messages are ignored. */
export class HeldQueries {
  private readonly releases = new Map<object, () => void>()

  add<M extends object>(message: M): M {
    const answer = (message as { [ANSWER]?: SendAnswer })[ANSWER]
    if (answer && !this.releases.has(message)) this.releases.set(message, answer.hold())
    return message
  }

  release(message: object): void {
    this.releases.get(message)?.()
    this.releases.delete(message)
  }

  releaseAll(): void {
    for (const message of this.releases.keys()) this.release(message)
  }
}
