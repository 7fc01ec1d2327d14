import type { World } from './world'

/** Does one round of work for each name, and resolves when all have ended. No name is used twice. */
export type Rounds = (names: readonly string[]) => Promise<unknown>

/** Starts whatever lasts as long as the client, such as a stream, and returns the work that is repeated. */
export type Workload = (world: World) => Rounds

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
