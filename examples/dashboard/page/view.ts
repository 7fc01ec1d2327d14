import type { State } from '../state'

/** What the page draws. */
export interface View extends State {
  /** The clock of the server. */
  now: number
  /** When everything was last updated, if that is not now. */
  asOf: number | undefined
  /** `Connected`, or what is wrong in a few words. */
  condition: string
  /** What is wrong in a sentence. */
  reason: string | undefined
}
