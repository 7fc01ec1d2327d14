import type { Use } from '../use'
import type { World } from '../world'

/** A sentence of the manual, and the checks that throw if it does not hold. */
export interface ManualPromise {
  /** Word for word, without links and emphasis. A spec looks for it in the manual and in the doc comments. */
  says: string
  /** Called when a subscription has got a value. */
  onValue?: (use: Use, world: World) => void
  /** Called when a subscription has completed. */
  onComplete?: (use: Use, world: World) => void
  /** Called when a subscription has failed. */
  onError?: (use: Use & Required<Pick<Use, 'error'>>, world: World) => void
  /** Called when all faults are over, and the client has had time to catch up. */
  atRest?: (world: World) => void
  /** Called at rest, a good second after an event, a line of the log, a changed member and new tags. */
  afterProbe?: (world: World, probe: Probe) => void
  /** Called when nothing has been subscribed for over a minute. */
  whenUnused?: (world: World) => void
  /** Called when `draining$` emits. */
  onDraining?: (world: World) => void
  /** Called when the client has ended. */
  atEnd?: (world: World) => void
}

export interface Probe {
  /** In the event, the line and the member's tags. */
  id: string
  /** The subscriptions that were running before the probe, and still are. */
  uses: readonly Use[]
  /** What `lookup` has found for `m1` just before: an address, or the code of its error. */
  found: string
  /** Whether it may have used members that the agent no longer lists, after a new connection or a restart. */
  mayBeOld: boolean
}

/** For a promise that holds however a subscription ends. */
export const onEitherEnd = (check: (use: Use, world: World) => void): Partial<ManualPromise> => ({
  onComplete: check,
  onError: check,
})
