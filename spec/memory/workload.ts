import type { AGENTS } from './agents'
import type { World } from './world'

/** Does one round of work for each name, and resolves when all have ended. No name is used twice. */
export type Rounds = (names: readonly string[]) => Promise<unknown>

/** Starts whatever lasts as long as the client, such as a stream, and returns the work that is repeated. */
export interface Workload {
  (world: World): Rounds
  /** Default: `real`. */
  agent?: keyof typeof AGENTS
}

export const withAgent = (agent: keyof typeof AGENTS, workload: Workload): Workload =>
  Object.assign(workload, { agent })

/** Puts groups of workloads together. Throws if two have one name, because only one of them would run. */
export function byName(groups: readonly Record<string, Workload>[]): Map<string, Workload> {
  const all = new Map<string, Workload>()
  for (const [name, workload] of groups.flatMap((group) => Object.entries(group))) {
    if (all.has(name)) throw new Error(`two workloads are called "${name}"`)
    all.set(name, workload)
  }
  return all
}

type Round = (name: string) => Promise<unknown>

export const oneByOne =
  (round: Round): Rounds =>
  async (names) => {
    for (const name of names) await round(name)
  }

export const together =
  (round: Round): Rounds =>
  (names) =>
    Promise.all(names.map(round))

/** An observer that does not mind an error. */
export const IGNORE = { error: () => undefined }
