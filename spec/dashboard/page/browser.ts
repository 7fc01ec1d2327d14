import { withBrowser } from '../dashboard'

export const { context, page: built, open } = withBrowser()

/** At the end of a URL, this keeps the page's own timeouts. */
export const REAL_TIMEOUTS = '#real-timeouts'

// The page calls its server lost after 5 s without an answer, which changes its title and its layout. Five tabs on a
// busy machine can take that long. lost-server.spec.ts tests this timeout.
const LONGER_TIMEOUTS = `if (location.hash !== '${REAL_TIMEOUTS}') {
  const timeout = AbortSignal.timeout.bind(AbortSignal)
  AbortSignal.timeout = (ms) => timeout(6 * ms)
}`

beforeAll(() => context().addInitScript(LONGER_TIMEOUTS))
