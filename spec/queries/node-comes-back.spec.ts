import { lastValueFrom, map, of, Subject } from 'rxjs'
import { respond } from 'serfx'
import { stopAll } from '../support/agents/agents'
import { startCluster } from '../support/agents/cluster'
import { opened } from '../support/agents/opened'
import type { SerfAgent } from '../support/agents/serf-agent'
import { LONG_TIMEOUT } from '../support/observe/long-timeout'
import { listening, observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { ack, type Answer, listed, QueryRunner, response } from '../support/peers/query-runner'
import { needs } from '../support/run/needs'
import { settle } from '../support/time/settle'
import { TO_FIND_FAILED, until } from '../support/time/until'

const cluster = () => new QueryRunner(listed('web', 'back failed', 'down failed', 'later failed'))

describe('gather', () => {
  it('takes a failed node that answers out of notAlive', async () => {
    const agent = cluster()
    agent.answers$ = of(response('back'), response('web'))
    const { values, missing, notAlive } = await valueOf(agent.gather('load'))
    expect([[...values.keys()], missing, notAlive]).toEqual([['back', 'web'], [], ['down', 'later']])
    expect(Object.isFrozen(notAlive)).toBe(true)
  })

  it('does so too if parse refuses the answer', async () => {
    const agent = cluster()
    agent.answers$ = of(response('back', 'oops'))
    const { errors, missing, notAlive } = await valueOf(
      agent.gather('load', undefined, { parse: ({ text }) => JSON.parse(text) as unknown }),
    )
    expect([[...errors.keys()], missing, notAlive]).toEqual([['back'], ['web'], ['down', 'later']])
  })
})

describe('queryProgress', () => {
  /** The `notAlive` of the first snapshot, of one after each answer, and of the last. */
  async function listsAfter(...answers: Answer[]): Promise<(readonly string[])[]> {
    const agent = cluster()
    const answers$ = new Subject<Answer>()
    agent.answers$ = answers$
    const progress$ = agent.queryProgress('load', undefined, { requestAck: true })
    const lists = observe(progress$.pipe(map(({ notAlive }) => notAlive)))
    await settle()
    for (const [index, answer] of answers.entries()) {
      answers$.next(answer)
      await lists.reaches(index + 2)
    }
    answers$.complete()
    return (await lists.ends()).values
  }

  it('takes a failed node out of notAlive at its response, and not at its ack', async () => {
    expect(await listsAfter(ack('back'), response('back'), ack('later'))).toEqual([
      ['back', 'down', 'later'],
      ['back', 'down', 'later'],
      ['down', 'later'],
      ['down', 'later'],
      ['down', 'later'],
    ])
  })

  it('has one frozen array for as long as notAlive is unchanged, also after a change', async () => {
    const lists = await listsAfter(ack('back'), response('back'), response('web'), response('later'))
    expect(lists.map((list) => lists.indexOf(list))).toEqual([0, 0, 2, 2, 4, 4])
    expect(lists.filter((list) => !Object.isFrozen(list))).toEqual([])
  })

  it('starts with the whole list again at the next subscription', async () => {
    const agent = cluster()
    const progress$ = agent.queryProgress('load').pipe(map(({ notAlive }) => notAlive))
    agent.answers$ = of(response('back'))
    expect(await lastValueFrom(progress$)).toEqual(['down', 'later'])
    agent.answers$ = of(response('later'))
    expect(await lastValueFrom(progress$)).toEqual(['back', 'down'])
  })
})

needs('unix').it('a real agent that wakes up during a query is only among the answers', async () => {
  // With only one alive node, the query would be addressed to it by name.
  const agents = await startCluster({ name: 'asker' }, { name: 'other' }, { name: 'paused' })
  const [asker, other, paused] = agents as [SerfAgent, SerfAgent, SerfAgent]
  try {
    using connection = await opened(asker)
    using toOther = await opened(other)
    using toPaused = await opened(paused)
    await listening(toPaused, toPaused.stream('query').pipe(respond(() => 'back')))
    const ownQueries = await listening(connection, connection.stream('query'))
    const otherQueries = await listening(toOther, toOther.stream('query'))
    await paused.freeze()
    const hasFailed = async () =>
      (await valueOf(connection.members())).some(
        ({ name, status }) => name === 'paused' && status === 'failed',
      )
    await until('the paused agent has failed', hasFailed, TO_FIND_FAILED)

    const frames = observe(connection.frames$)
    const gathered = valueOf(connection.gather('load', undefined, LONG_TIMEOUT))
    const snapshots = observe(connection.queryProgress('load', undefined, LONG_TIMEOUT))
    const queries = [...(await ownQueries.reaches(2)), ...(await otherQueries.reaches(2))]
    // Gossip still goes to a node that has just failed. Source: memberlist/state.go, `gossip`.
    paused.signal('SIGCONT')
    // The queries end with the answers of the alive nodes, so these come last.
    const senders = () => frames.values.map(({ body }) => (body as { From?: string } | undefined)?.From)
    await until('it has answered both', () => senders().filter((from) => from === 'paused').length === 2)
    for (const query of queries) await valueOf(query.respond('here'))

    const { values, missing, notAlive } = await gathered
    expect([[...values.keys()], missing, notAlive]).toEqual([['asker', 'other', 'paused'], [], []])
    expect(snapshots.values[0]).toMatchObject({ notAlive: ['paused'] })
    const last = await snapshots.find('the last snapshot', ({ done }) => done)
    expect([last.responses.size, last.missing, last.notAlive]).toEqual([3, [], []])
  } finally {
    await stopAll(...agents)
  }
})
