import { setTimeout as sleep } from 'node:timers/promises'

/** How long a condition on hosts may take. With the profile `lan`, an agent can need 30 s to notice a change. */
export const DEADLINE = 100_000
/** For `jest.setTimeout`. It is longer than `DEADLINE`, so that a failure says what the spec has waited for. */
export const SPEC_TIMEOUT = 240_000

/**
 * Runs `check` until it does not throw, and returns its result. After the deadline, it throws the last error. It pauses
 * longer than `until`, because a check on a host usually starts a process.
 */
export async function eventually<T>(check: () => T | Promise<T>, deadline = DEADLINE): Promise<T> {
  const end = Date.now() + deadline
  for (;;) {
    try {
      return await check()
    } catch (error) {
      if (Date.now() > end) throw error
    }
    await sleep(400)
  }
}
