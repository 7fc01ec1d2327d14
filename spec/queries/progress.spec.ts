import { lastValueFrom, map, mergeMap, Subject, Subscription, take, toArray } from 'rxjs'
import { createClient, type QueryOptions, type QueryProgress } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { ack, type Answer, listed, QueryRunner, response } from '../support/peers/query-runner'
import { marbles } from '../support/time/marbles'
import { settle } from '../support/time/settle'

/** Members that answer as the spec says. */
function cluster(...members: string[]) {
  const agent = new QueryRunner(listed(...members))
  const answers$ = new Subject<Answer>()
  agent.answers$ = answers$
  return { agent, answers$ }
}

/** `A` is an ack of node a, and `a` its response; `.` waits for the next value, and `|` ends the query. */
async function play(answers$: Subject<Answer>, script: string): Promise<void> {
  for (const name of script.split(' ')) {
    if (name === '.') await settle()
    else if (name === '|') answers$.complete()
    else if (name === name.toUpperCase()) answers$.next(ack(name.toLowerCase()))
    else answers$.next(response(name))
  }
  await settle()
}

const shown = ({ asked, acks, responses, missing, done }: QueryProgress) =>
  `${asked.join('')}: ${[...acks].join('')} ${[...responses.keys()].join('')} -${missing.join('')}${done ? ' done' : ''}`

describe('queryProgress', () => {
  it.each<[string, QueryOptions, string, string[]]>([
    ['everybody has responded', {}, 'c . b b x . a', ['abc:  c -ab', 'abc:  cbx -a', 'abc:  cbxa -']],
    ['everybody has acked too', { requestAck: true }, 'A a b c . B C', ['abc: a abc -', 'abc: abc abc -']],
    ['the deadline, if a node is silent', {}, 'b |', ['abc:  b -ac']],
    ['the deadline, if that is chosen', { until: 'deadline' }, 'a b c . |', ['abc:  abc -']],
    ['a condition of `until` holds', { until: { share: 0.5 } }, 'b b a', ['abc:  ba -c']],
  ])('begins with everybody missing, and ends when %s', async (_what, options, script, expected) => {
    const { agent, answers$ } = cluster('b', 'c', 'a', 'd failed')
    const progress$ = agent.queryProgress('q', undefined, options)
    const [seen, left] = [observe(progress$), observe(progress$)]
    await settle()
    left.unsubscribe()
    await play(answers$, script)
    expect(seen.values.map(shown)).toEqual(['abc:   -abc', ...expected, `${expected.at(-1)} done`])
    expect(seen.completed).toBe(true)
    expect(answers$.observed).toBe(false)
    expect(left.values.map(shown)).toEqual(['abc:   -abc'])
  })

  it('sends no query when it is left at the first value, in a `for await` loop too', async () => {
    await using agent = await TestAgent.start()
    using client = createClient({ host: agent.host, port: agent.port, authKey: '' })
    const requests = observe(agent.requests$)
    const asking = new Subscription()
    const snapshots = new ReadableStream<QueryProgress>({
      start: (loop) => asking.add(client.queryProgress('q').subscribe((progress) => loop.enqueue(progress))),
      cancel: () => asking.unsubscribe(),
    })
    for await (const { missing } of snapshots) if (missing.length > 0) break
    expect((await valueOf(client.queryProgress('q').pipe(take(1)))).missing).toHaveLength(1)
    await valueOf(client.stats())
    const commands = requests.values.map(({ command }) => command).join(' ')
    expect(commands).toBe('handshake members members stats')
  })

  it('errors with the query, and with the list of members', async () => {
    const { agent, answers$ } = cluster('a', 'b')
    const seen = observe(agent.queryProgress('q'))
    await settle()
    answers$.error(new Error('lost'))
    expect(seen.error).toEqual(new Error('lost'))
    const refused = observe(new QueryRunner(new Error('refused')).queryProgress('q'))
    expect(refused).toMatchObject({ values: [], error: new Error('refused') })
  })

  it.each<[string, QueryOptions, string[]]>([
    ['the failed members', {}, ['d', 'e']],
    ['the failed members with a tag', { filterTags: { role: 'web' } }, ['d', 'e']],
    ['the named nodes that are not alive or not there', { filterNodes: ['b', 'c', 'x', 'c'] }, ['c', 'x']],
    ['nobody if all named nodes are alive', { filterNodes: ['b'] }, []],
  ])('says who cannot be asked: %s', (_what, options, notAlive) => {
    const { agent } = cluster('b', 'e failed', 'c left', 'd failed', 'f leaving')
    const [first] = observe(agent.queryProgress('q', undefined, options)).values
    expect(first).toMatchObject({ asked: ['b'], notAlive, done: false })
  })

  it('does not take a named node with other tags for one that is not there', () => {
    const agent = new QueryRunner(listed('a', 'b'), listed('a'))
    const options = { filterNodes: ['a', 'b', 'x'], filterTags: { role: 'web' } }
    const [first] = observe(agent.queryProgress('q', undefined, options)).values
    expect(first).toMatchObject({ asked: ['a'], notAlive: ['x'] })
  })

  it.each<[QueryOptions, string[]]>([
    [{ filterNodes: ['e', 'x'] }, ['e', 'x']],
    [{ filterNodes: [] }, []],
  ])('emits one value if there is nobody to ask: %j', async (options, notAlive) => {
    const { agent, answers$ } = cluster('a', 'e failed')
    const values = await lastValueFrom(agent.queryProgress('q', undefined, options).pipe(toArray()))
    expect(values).toMatchObject([{ asked: [], notAlive, missing: [], done: true }])
    expect(answers$.observed).toBe(false)
  })

  it.each([
    [40, 1],
    [4_000, 100],
  ])('of %d nodes emits one value for all answers within %d ms', (count, pause) => {
    const names = Array.from({ length: count }, (_, index) => `node-${index}`)
    marbles(({ cold, expectObservable }) => {
      const { agent } = cluster(...names)
      agent.answers$ = cold('-a').pipe(mergeMap(() => names.slice(1).map((name) => response(name))))
      const missing$ = agent.queryProgress('q').pipe(map(({ missing }) => missing.length))
      expectObservable(missing$).toBe(`a ${pause}ms b`, { a: count, b: 1 })
    })
  })

  it('refuses at the call an option that does not exist, by its own name', () => {
    const { agent } = cluster()
    expect(() => agent.queryProgress('q', '', { timout: 5 } as QueryOptions)).toThrow(
      'the options of queryProgress: there is no "timout"',
    )
  })
})
