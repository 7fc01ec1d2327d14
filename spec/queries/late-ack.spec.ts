import { clusterOf } from '../support/agents/cluster'
import { listening } from '../support/observe/recording'
import { opened } from '../support/agents/opened'
import { SerfAgent } from '../support/agents/serf-agent'
import { failureOf } from '../support/observe/failure'
import { needs } from '../support/run/needs'

needs('unix').it('a frozen node runs a query after ask has failed with NOT_RECEIVED', async () => {
  await using here = await SerfAgent.start({ name: 'here', profile: 'lan' })
  await using there = await SerfAgent.start({ name: 'there', profile: 'lan' })
  await clusterOf([Promise.resolve(here), Promise.resolve(there)])
  using asker = await opened(here)
  using worker = await opened(there)
  using queries = await listening(worker, worker.stream('query:deploy'))

  await there.freeze()
  const failure = await failureOf(asker.ask('there', 'deploy', 'v2', { timeout: 500 }))
  expect(queries.values).toEqual([])
  there.signal('SIGCONT')
  await queries.reaches(1)

  expect(queries.values).toMatchObject([{ text: 'v2' }])
  expect(failure).toMatchObject({
    code: 'NO_RESPONSE',
    reason: 'NOT_RECEIVED',
    message:
      'ask: "there" did not acknowledge the query within 500 ms (the option timeout). ' +
      'The node may have run the query, or may still run it, so only ask again if that does no harm',
  })
})
