import { Subject } from 'rxjs'
import { ConnectionError, createClient, respond, type RespondOptions } from 'serfx'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { LONG_TIMEOUT } from '../support/observe/long-timeout'
import { observe } from '../support/observe/recording'
import { valueOf, valuesOf } from '../support/observe/values'
import { recordWarnings } from '../support/observe/warnings'
import { until } from '../support/time/until'

describe.each(agentKinds)('a service with respond, on $kind,', ({ start }) => {
  let agent: Agent
  beforeEach(async () => void (agent = await start({ name: 'own' })))
  afterEach(() => stopAll(agent))

  /** Holds back the answer to the payload `slow` until `work$` emits. */
  function service(options?: RespondOptions<unknown>) {
    const client = createClient({ port: agent.port, reconnect: { initialDelay: 10, maxDelay: 50 } })
    const work$ = new Subject<string>()
    const answers$ = client
      .stream('query:report')
      .pipe(respond(({ text }) => (text === 'slow' ? work$ : text || 'ok'), options))
    return { client, work$, answering: observe(answers$), [Symbol.dispose]: () => client.close() }
  }

  async function answerTooLate({ client, work$ }: ReturnType<typeof service>): Promise<void> {
    await valuesOf(client.query('report', 'slow', { timeout: 50 }))
    await until('the work has begun', () => work$.observed)
    // The node that answers sets its own deadline, a little after the asker's (serf/serf.go, `handleQuery`).
    const deadline = performance.now() + 50
    await until('the deadline of that node', () => performance.now() > deadline)
    work$.next('late')
  }

  it('goes on after answers that are too late, with one warning', async () => {
    using warnings = recordWarnings()
    using running = service()
    for (const count of [1, 2]) {
      await answerTooLate(running)
      await running.answering.reaches(count)
    }
    expect(warnings.messages).toEqual([expect.stringContaining('the deadline of the query has passed')])
    expect(await valueOf(running.client.ask('own', 'report', '', LONG_TIMEOUT))).toMatchObject({ text: 'ok' })
  })

  it('goes on if its agent restarts during the work', async () => {
    using warnings = recordWarnings()
    using running = service()
    const { client, work$, answering } = running
    observe(client.query('report', 'slow', { timeout: 30_000 }))
    await until('the work has begun', () => work$.observed)
    using gaps = observe(client.gaps$)
    agent = await agent.restarted()
    await gaps.reaches(1)
    work$.next('lost')
    await answering.reaches(1)
    expect(warnings.messages).toEqual([expect.stringMatching(/^an answer may not have been sent: respond: /)])
    expect(await valueOf(client.ask('own', 'report', '', LONG_TIMEOUT))).toMatchObject({ text: 'ok' })
  })

  it('gives a late answer to onError instead of warning', async () => {
    using warnings = recordWarnings()
    const onError = jest.fn()
    using running = service({ onError })
    await answerTooLate(running)
    await running.answering.reaches(1)
    expect([onError.mock.calls, warnings.messages]).toMatchObject([[[{ code: 'INVALID_QUERY_ID' }, {}]], []])
  })

  it("ends at the function's own error, even if that is a lost connection", async () => {
    using running = service()
    const lost = new ConnectionError('gone', 'CONNECTION_LOST', 'a:1')
    observe(running.client.query('report', 'slow'))
    await until('the work has begun', () => running.work$.observed)
    running.work$.error(lost)
    expect((await running.answering.ends()).error).toBe(lost)
  })

  it('ends at an answer that is too large', async () => {
    using running = service()
    observe(running.client.query('report', 'slow', LONG_TIMEOUT))
    await until('the work has begun', () => running.work$.observed)
    running.work$.next('x'.repeat(2_000))
    expect((await running.answering.ends()).error).toMatchObject({ reason: 'TOO_LARGE' })
  })
})
