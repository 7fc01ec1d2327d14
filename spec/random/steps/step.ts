import type { Observable } from 'rxjs'
import type { Facts } from '../use'
import type { World } from '../world'

/** A call of the client, which the sequence subscribes to. */
export type Call = Facts & { source$: Observable<unknown> }

export interface StepKind {
  /** How often a plan has this step, compared with the others. */
  weight: number
  /** The sequence waits for a promise before it goes on. */
  run(world: World, variant: number, id: string): Call | Promise<unknown> | undefined
}

export type Steps = Record<string, StepKind>

/** Picks an entry by the variant of a step. */
export const pick = <T>(list: readonly T[], variant: number): T | undefined => list[variant % list.length]

/** Like `pick`, for a list that is never empty. */
export const choose = <const T extends readonly unknown[]>(variant: number, ...list: T): T[number] =>
  pick(list, variant)

/** For a step that has nothing to subscribe to or to wait for. */
export const action = (
  weight: number,
  run: (world: World, variant: number, id: string) => unknown,
): StepKind => ({
  weight,
  run: (...given) => void run(...given),
})
