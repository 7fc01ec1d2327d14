import { PassThrough } from 'node:stream'
import { EMPTY, lastValueFrom, map, Observable, type Observer, of, throwError, timer } from 'rxjs'
import {
  ConnectionError,
  type MemberEvent,
  ofQuery,
  type Payload,
  type Projected,
  type QueryEvent,
  respond,
  type RespondOptions,
  RpcError,
  type UserEvent,
} from 'serfx'
import { events } from 'serfx/handler'
import { recordWarnings } from '../support/observe/warnings'
import { marbles } from '../support/time/marbles'
import { memberEvent, queryEvent, userEvent } from '../support/observe/sample-events'

const broken = new Error('broken on purpose')
const lost = new ConnectionError('gone', 'CONNECTION_LOST', 'a:1')
const closed = new ConnectionError('closed', 'CLOSED', 'a:1')
const second = new RpcError(
  'response already sent',
  { code: 'AGENT_ERROR', command: 'respond', seq: 1 },
  { reason: 'ALREADY_ANSWERED' },
)

/** An Observable of another copy of rxjs, or of another library. */
function foreign(value: string): Observable<string> {
  return {
    subscribe: (observer: Observer<string>) => of(value).subscribe(observer),
  } as unknown as Observable<string>
}

/**
 * Runs one query through `respond`; gives what was sent and what came out.
 * @param refused Why a payload cannot be sent.
 */
async function answer(
  project: Parameters<typeof respond<QueryEvent>>[0],
  options: RespondOptions<QueryEvent> = {},
  refused: Record<string, Error> = {},
): Promise<{ sent: (Payload | undefined)[]; passed: number; error?: unknown }> {
  const sent: (Payload | undefined)[] = []
  const event = queryEvent('upcase', 'foo', (payload) => {
    const reason = refused[String(payload)]
    return reason ? throwError(() => reason) : of(undefined).pipe(map(() => void sent.push(payload)))
  })
  const result = { sent, passed: 0 }
  return new Promise((resolve) => {
    of(event)
      .pipe(respond(project, options))
      .subscribe({
        next: (passed) => {
          expect(passed).toBe(event)
          result.passed += 1
        },
        error: (error: unknown) => resolve({ ...result, error }),
        complete: () => resolve(result),
      })
  })
}

const throwing = (error: Error) => (): never => {
  throw error
}

async function* generated(value: Payload) {
  yield await Promise.resolve(value)
}

describe('respond', () => {
  const bytes = Uint8Array.of(0, 255)
  it.each<[string, Projected, Payload]>([
    ['a string as a whole', 'FOO', 'FOO'],
    ['an empty string', '', ''],
    ['bytes as a whole', bytes, bytes],
    ['a promise', Promise.resolve('FOO'), 'FOO'],
    ['the first value of an Observable that never ends', new Observable((to) => to.next('FOO')), 'FOO'],
    ['an Observable of another library', foreign('FOO'), 'FOO'],
    ['the bytes of a stream', new Blob(['FOO']).stream(), Buffer.from('FOO')],
  ])('sends %s', async (_, given, expected) => {
    using warnings = recordWarnings()
    expect(await answer(() => given)).toEqual({ sent: [expected], passed: 1 })
    expect(warnings.messages).toEqual([])
  })

  it.each<[string, Parameters<typeof respond<QueryEvent>>[0]]>([
    ['undefined', () => undefined],
    ['a promise of undefined', async () => {}],
    ['an Observable without a value', () => EMPTY],
    ['undefined as the first value', () => of(undefined, 'FOO')],
  ])('sends nothing for %s, and passes the query on', async (_name, project) => {
    expect(await answer(project)).toEqual({ sent: [], passed: 1 })
  })

  it.each([
    ['a number', 7, '7'],
    ['null', null, 'null'],
    ['a promise of an object', Promise.resolve({}), 'an object'],
  ])('refuses %s as an answer', async (_name, given, named) => {
    const env = { SERF_EVENT: 'query', SERF_QUERY_NAME: 'upcase' }
    const answered$ = events({ env, stdin: '', stdout: new PassThrough() }).pipe(
      ofQuery(),
      respond(() => given as unknown as string),
    )
    await expect(lastValueFrom(answered$)).rejects.toThrow(`must be a string or a Uint8Array, not ${named}`)
  })

  const [AS_JSON, AS_STREAM] = [
    'write JSON.stringify(value), after converting any Map, Set or Error in it',
    'write Readable.from(generator()) to send all its values',
  ]

  it.each<[string, () => unknown, string]>([
    ['a list', () => ['api', 'cron'], AS_JSON],
    ['a list of one', () => ['api'], AS_JSON],
    [
      'an instance with a field like an option',
      () =>
        new (class {
          timeout = 5
        })(),
      AS_JSON,
    ],
    ['a Date', () => new Date(), 'write JSON.stringify(value)'],
    ['a Set', () => new Set(['api']), 'send Array.from(value) as JSON'],
    ['an ArrayBuffer', () => new ArrayBuffer(4), 'write new Uint8Array(value)'],
    ['an iterator', () => ['api'].values(), AS_STREAM],
    ['an async generator', () => generated('api'), AS_STREAM],
    ['an object like an array', () => Object.create({ length: 1, 0: 'api' }) as unknown, AS_JSON],
  ])('refuses %s, instead of sending a part, and says what to write', async (_, project, advice) => {
    const { sent, error } = await answer(project as () => string)
    expect(sent).toEqual([])
    expect(String(error).split(': ')).toEqual([
      'TypeError',
      expect.stringMatching(/^the function of respond must/),
      advice,
    ])
  })

  it('refuses anything but a function, and options that do not exist, at the call', () => {
    expect(() => respond('FOO' as never)).toThrow(
      new TypeError('respond: project must be a function, not "FOO"'),
    )
    expect(() => respond(() => 'FOO', { onEror: () => 'BAR' } as never)).toThrow(
      new TypeError('the options of respond: there is no "onEror"; valid: onError'),
    )
  })

  it.each<[string, () => Projected]>([
    ['throws', throwing(broken)],
    ['rejects', () => Promise.reject(broken)],
    ['gives what cannot be sent', () => 'FOO'],
  ])('errors when project %s, unless there is an onError', async (_name, project) => {
    const refused = { FOO: broken }
    expect(await answer(project, {}, refused)).toEqual({ sent: [], passed: 0, error: broken })
    expect(await answer(project, { onError: () => {} }, refused)).toEqual({ sent: [], passed: 1 })
  })

  it.each<[string, Error | string, unknown, string[], Error[]]>([
    ['an answer that is sent instead', broken, 'failed', ['failed'], [broken]],
    ['a smaller answer', 'too big', 'small', ['small'], [broken]],
    ['the promise of an answer', broken, Promise.resolve('failed'), ['failed'], [broken]],
    ['the promise of nothing', broken, Promise.resolve(), [], [broken]],
    ['a stream, as a logger may return itself', broken, new PassThrough(), [], [broken]],
    ['an answer that cannot be sent either', broken, 'too big', [], [broken, broken]],
    ['an answer after another connection was lost', lost, 'failed', ['failed'], [lost]],
  ])('onError can return %s', async (_what, given, instead, sent, errors) => {
    const onError = jest.fn().mockReturnValue(instead)
    const project = () => (typeof given === 'string' ? given : Promise.reject(given))
    expect(await answer(project, { onError }, { 'too big': broken })).toEqual({ sent, passed: 1 })
    const event: unknown = expect.objectContaining({ name: 'upcase' })
    expect(onError.mock.calls).toEqual(errors.map((error) => [error, event]))
  })

  const worse = new Error('worse')
  it.each<[string, string, () => unknown]>([
    ['throws', 'not called', throwing(worse)],
    ['rejects', 'not called', () => Promise.reject(worse)],
    ['rejects when its own answer was refused', 'too big', () => Promise.reject(worse)],
  ])('errors when onError %s', async (_how, first, end) => {
    const onError = jest.fn().mockImplementation(end)
    if (first === 'too big') onError.mockReturnValueOnce(first)
    const result = await answer(throwing(broken), { onError }, { 'too big': broken })
    expect(result).toMatchObject({ passed: 0, error: worse })
    expect(onError).toHaveBeenCalledTimes(first === 'too big' ? 2 : 1)
  })

  it.each([
    ['the user closes the connection before it is confirmed', closed],
    ['the user has closed the connection', new ConnectionError('', 'CONNECTION_LOST', '', { cause: closed })],
    ['another process of the node has answered first', second],
  ])('does not take an answer for failed when %s', async (_, reason) => {
    const onError = jest.fn()
    for (const options of [{}, { onError }])
      expect(await answer(() => 'FOO', options, { FOO: reason })).toEqual({ sent: [], passed: 1 })
    expect(onError).not.toHaveBeenCalled()
  })

  type Mixed = MemberEvent | QueryEvent | UserEvent
  const values: Record<string, Mixed> = {
    ...{ a: queryEvent('a'), b: queryEvent('b'), c: queryEvent('c') },
    ...{ u: userEvent('u'), m: memberEvent('member-join') },
  }
  // The answer to `a` takes 5 ms, and the others take 1 ms.
  const slow = ({ name }: QueryEvent) => timer(name === 'a' ? 5 : 1).pipe(map(() => 'x'))

  it.each([
    ['a query after its answer, also past the end of the source', 'a-|', '-----(a|)'],
    ['quick answers before a slow one', 'ab-c-|', '--b-c(a|)'],
    ['other events at once', '-aum---|', '--um--a|'],
    ['an error at once', 'a-#', '--#'],
    ['the end of a source without events', '-|', '-|'],
  ])('passes on %s', (_name, source, expected) => {
    marbles(({ hot, expectObservable }) => {
      expectObservable(hot(source, values).pipe(respond(slow))).toBe(expected, values)
    })
  })

  it('passes a query on only when the answer has been sent', () => {
    marbles(({ hot, cold, expectObservable }) => {
      const event = queryEvent('a', '', () => cold('---(u|)', { u: undefined }))
      expectObservable(hot('-a-|', { a: event }).pipe(respond(() => 'x'))).toBe('----(a|)', { a: event })
    })
  })

  it('unsubscribes from project when it has the first value, and when it is unsubscribed itself', () => {
    marbles(({ hot, cold, expectObservable, expectSubscriptions }) => {
      const [answered, left] = [cold('--x--x--'), cold('-----x')]
      expectObservable(hot('a|', values).pipe(respond(() => answered))).toBe('--(a|)', values)
      expectSubscriptions(answered.subscriptions).toBe('^-!')
      expectObservable(hot('-a------', values).pipe(respond(() => left)), '^--!').toBe('----')
      expectSubscriptions(left.subscriptions).toBe('-^-!')
    })
  })
})
