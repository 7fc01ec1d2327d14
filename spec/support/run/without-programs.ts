import type { Circus } from '@jest/types'
import { TestEnvironment } from 'jest-environment-node'

/** The programs that scripts/test.mjs did not find, and `namespaces` if this machine does not allow them. */
const MISSING = (process.env['MISSING_PROGRAMS'] ?? '').split(' ').filter(Boolean)

/**
 * For `npm test`, `test:rest` and `test:all` on a machine without Serf or another program: a spec that could not start
 * it counts as skipped. A spec that is run by itself fails instead, and says what is missing.
 */
export default class WithoutPrograms extends TestEnvironment {
  handleTestEvent = skipIfMissing()
}

/** Makes the handler of jest's events for one file. */
export function skipIfMissing(): (event: Circus.Event, state: Circus.State) => void {
  let isLeftOut = false
  return (event, state) => {
    // Only the first error counts, or an `afterEach` that misses a program would hide a failed assertion.
    if (event.name === 'test_done' && isMissing(event.test.errors[0])) {
      isLeftOut = true
      event.test.errors = []
      event.test.status = 'skip'
    }
    // If a `beforeAll` fails, jest also gives its error to the specs that are skipped.
    if (event.name === 'test_skip') event.test.errors = []
    // What `afterAll` was to stop has never started.
    if (event.name === 'run_finish' && isLeftOut) state.unhandledErrors = []
  }
}

/** What Node and the shell say of a missing program, Playwright of a browser, and spec/support/hosts of namespaces. */
function isMissing(error: Circus.TestError): boolean {
  const text = String(error)
  return MISSING.some((program) =>
    [
      `(spawn|spawnSync|executable doesn't exist at) (\\S*/)?${program}\\b`,
      `\\b${program}: (command )?not found`,
      `cannot make ${program}`,
    ].some((pattern) => new RegExp(pattern).test(text)),
  )
}
