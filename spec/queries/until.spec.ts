import * as fc from 'fast-check'
import { from, Subject } from 'rxjs'
import type { QueryOptions } from 'serfx'
import { observe } from '../support/observe/recording'
import { ack, type Answer, listed, QueryRunner, response } from '../support/peers/query-runner'
import { marbles } from '../support/time/marbles'

/** Responses, and acks in upper case. Of the nodes, `d` has failed, and `x` is not a member. */
const answers = {
  ...{ a: response('a'), b: response('b'), c: response('c'), d: response('d'), x: response('x') },
  ...{ A: ack('a'), B: ack('b'), C: ack('c') },
}
const members = listed('a', 'b', 'c', 'd failed', 'e left', 'f leaving')

describe('a query until', () => {
  const acks = { requestAck: true }
  const named = { filterNodes: ['b', 'x'] }
  const both = { share: 1, responses: 3 }

  // `x` is not a member, `d` has failed, and each of the others can answer twice.
  it.each<[string, QueryOptions, string, string]>([
    ['everyone has responded', { until: 'everyone' }, '-a-d-a-b-x-c--|', '-a-d---b-x-(c|)'],
    ['everyone has responded and acked', { until: 'everyone', ...acks }, '-abc-B-CA-|', '-abc-B-C(A|)'],
    ['the named members have responded', { until: 'everyone', ...named }, '-a-b-|', '-a-(b|)'],
    ['its deadline if a node is silent', { until: 'everyone' }, '-a-b----|', '-a-b----|'],
    ['2 nodes have responded', { until: { responses: 2 }, ...acks }, '-A-a-a-B-x-b-|', '-A-a---B-(x|)'],
    ['half of the members have responded', { until: { share: 0.5 } }, '-x-d-a-a-b-|', '-x-d-a---(b|)'],
    ['one of two conditions holds', { until: both }, '-x-a-b-c-|', '-x-a-(b|)'],
    ['no answer has come for 3 ms', { until: { quiet: 3 } }, '-----a--b----c|', '-----a--b--|'],
    ['no new ack has come for 3 ms', { until: { quiet: 3 }, ...acks }, '-A-A-|', '-A--|'],
  ])('%s', (_what, options, given, expected) => {
    marbles(({ cold, expectObservable, expectSubscriptions, flush }) => {
      const agent = new QueryRunner(members)
      const answers$ = cold(given, answers)
      agent.answers$ = answers$
      const query$ = agent.query('q', undefined, options)
      expectObservable(query$).toBe(expected, answers)
      // Another subscriber is counted for itself.
      expectObservable(query$, '^!').toBe('-')
      flush()
      const end = expected.replace(/\(.\|\)/, '|').indexOf('|')
      expectSubscriptions(answers$.subscriptions).toBe([`^${'-'.repeat(end - 1)}!`, '^!'])
    })
  })

  it('a number of responses does not need the list of members', () => {
    const agent = new QueryRunner(members)
    observe(agent.query('q', undefined, { until: { responses: 2 } }))
    expect(agent.asked).toEqual([])
  })

  it.each<QueryOptions>([
    { filterNodes: ['d'], until: 'everyone' },
    { filterNodes: ['x'], until: { share: 0.1 } },
  ])('everyone has responded is not sent if nobody is alive: %j', (options) => {
    const agent = new QueryRunner(members)
    const answers$ = new Subject<Answer>()
    agent.answers$ = answers$
    expect(observe(agent.query('q', undefined, options))).toMatchObject({ values: [], completed: true })
    expect(answers$.observed).toBe(false)
  })

  it('everyone with a tag has responded asks the agent for them by pattern', () => {
    const agent = new QueryRunner(members)
    observe(agent.query('q', undefined, { until: 'everyone', filterTags: { role: /e/ } }))
    expect(agent.asked[0]).toBe('members-filtered {"Tags":{"role":"(?s:.*)(?:e)(?s:.*)"}}')
  })
})

it('a query until a share of the members has responded rounds their number up', async () => {
  const responsesFor = (share: number, count: number): number => {
    const names = Array.from({ length: count }, (_, index) => `node-${index}`)
    const agent = new QueryRunner(listed(...names))
    agent.answers$ = from(names.map((name) => response(name)))
    return observe(agent.query('q', undefined, { until: { share } })).values.length
  }
  expect(responsesFor(1 / 3, 3)).toBe(1)
  expect(responsesFor(Number.MIN_VALUE, 10)).toBe(1)
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 1_000 }), fc.integer({ min: 0, max: 1_000 }), (mille, count) => {
      expect(responsesFor(mille / 1_000, count)).toBe(Math.floor((mille * count + 999) / 1_000))
    }),
  )
})

it.each<[unknown, Error]>([
  [{ responses: 0 }, new RangeError('until.responses must be an integer from 1 to 9007199254740991, not 0')],
  [{ share: 0 }, new RangeError('until.share must be above 0 and at most 1, not 0')],
  [{ share: 90 }, new RangeError('until.share must be above 0 and at most 1, not 90')],
  [{ share: '90%' }, new RangeError('until.share must be above 0 and at most 1, not "90%"')],
  [{ quiet: 0.5 }, new RangeError('until.quiet must be from 1 to 2147483647 ms, not 0.5')],
  [{ nodes: 3 }, new TypeError('the option until: there is no "nodes"; valid: responses, share, quiet')],
  ['first', new TypeError(`the option until must be 'deadline', 'everyone' or an object, not "first"`)],
])('the option until refuses %j at the call', (until, error) => {
  const options = { until } as QueryOptions
  expect(() => new QueryRunner([]).query('q', undefined, options)).toThrow(error)
})
