import type { State, Update } from '../state'

/** Holds the state, and knows what has changed since each version. The state is replaced, never changed in place. */
export class Store {
  /** Higher at each start of the dashboard, so that a page which is still open gets everything. */
  readonly #firstVersion: number
  #version: number
  /** The version in which each part of the state last changed. */
  readonly #versions = new Map<string, number>()
  #state: State

  constructor(state: State) {
    this.#firstVersion = this.#version = Math.max(1_000 * Date.now(), (state.events[0]?.id ?? 0) + 1)
    this.#state = state
  }

  get state(): State {
    return this.#state
  }

  /** What has changed since a version; everything if the version is not from this start of the dashboard. */
  since(version: number): Update {
    const complete = !(version >= this.#firstVersion && version <= this.#version)
    const isNew = ({ id }: { id: number }) => complete || id > version
    const { events, log, ...others } = this.#state
    const changed = Object.entries(others).filter(
      ([part]) => complete || (this.#versions.get(part) ?? 0) > version,
    )
    return {
      ...Object.fromEntries(changed),
      events: events.filter(isNew),
      log: log.filter(isNew),
      version: this.#version,
      complete,
      now: Date.now(),
    }
  }

  /** The id of an event or a log line is a version, so that `since` finds the new ones. */
  nextId(): number {
    return ++this.#version
  }

  protected change(parts: Partial<State>): void {
    this.#state = { ...this.#state, ...parts }
    this.#version++
    for (const part of Object.keys(parts)) this.#versions.set(part, this.#version)
  }
}
