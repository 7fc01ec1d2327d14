import { join } from 'node:path'
import ts from 'typescript'
import { fromManual, replaced } from '../support/hosts/manual'
import { snippets } from '../support/run/snippets'

const shown = snippets(join(__dirname, '../..')).filter(({ noRun }) => noRun === 'jest runs it')

type DefineTest = (title: string, body: () => Promise<void>) => void

/** Runs a snippet, with this function as its `test`. */
function defineTests(code: string, defineTest: DefineTest): void {
  const { outputText } = ts.transpileModule(code, {
    compilerOptions: { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.CommonJS },
  })
  // eslint-disable-next-line @typescript-eslint/no-implied-eval -- the code is in docs/
  const define = new Function('require', 'exports', 'jest', 'test', outputText) as (
    ...args: unknown[]
  ) => void
  define(require, {}, jest, defineTest)
}

describe.each(shown)('$place', ({ code }) => defineTests(code, test))

describe("the manual's test of a restart", () => {
  // This clock gains 20 ms with each tick of a real timer. So if the process stands still, the second for which the
  // test waits cannot run out before the service has read its reply, and has started its own timers.
  beforeEach(() =>
    jest.useFakeTimers({ advanceTimers: 20, doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] }),
  )
  afterEach(() => jest.useRealTimers())

  /** Runs that test with another service. */
  function runWith(piece: string, replacement: string): Promise<void> {
    const code = `
      import { EMPTY, catchError, exhaustMap, map, takeUntil } from 'rxjs'
      import { settle } from 'serfx'
      ${replaced(fromManual('restart.spec.ts'), piece, replacement)}`
    return new Promise((resolve) => defineTests(code, (_, body) => resolve(body())))
  }

  const POLL = `timer(0, 1_500).pipe(
    takeUntil(client.draining$),
    exhaustMap(() => client.members().pipe(catchError(() => EMPTY))),
    map((list) => new Set(list.map(({ name }) => name))),
  )`

  it.each([
    ['at once', 'client.membership({ rejoinGrace: 0 })'],
    ['after settle', 'client.membership({ rejoinGrace: 0 }).pipe(settle(500, 5_000))'],
    ['at its next poll', POLL],
  ])('fails for a service that forgets its peers %s', async (_, service) => {
    await expect(runWith('client.membership()', service)).rejects.toThrow(/Expected value: .*"db-1"/)
  })

  it('fails for a service that sets its tags only once', async () => {
    await expect(runWith('client.keepTags(', 'client.tags(')).rejects.toThrow(/Expected: .*"web"/)
  })

  it('fails, and does not hang, for a service that never sets its tags', async () => {
    await expect(runWith("client.keepTags({ role: 'web' })", 'EMPTY')).rejects.toMatchObject({
      name: 'TimeoutError',
    })
  })

  it.each([
    ['uses settle', 'client.membership().pipe(settle(500, 5_000))'],
    ['polls, and ignores a lone agent', `${POLL}.pipe(filter(({ size }) => size > 1))`],
  ])('passes for a right service that %s', async (_, service) => {
    await expect(runWith('client.membership()', service)).resolves.toBeUndefined()
  })
})
