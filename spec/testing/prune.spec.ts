import { agentKinds, stopAll } from '../support/agents/agents'
import { opened } from '../support/agents/opened'
import { listening } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'

it.each(agentKinds)('a $kind prunes a member that is alive, but not itself', async ({ startCluster }) => {
  const agents = await startCluster({ name: 'web-1' }, { name: 'db-1' })
  try {
    using connection = await opened(agents[0], { timeout: 50_000 })
    using events = await listening(connection, connection.stream('member-reap'))
    await valueOf(connection.forceLeave('web-1', { prune: true }))
    await valueOf(connection.forceLeave('db-1', { prune: true }))
    expect((await events.find('the event')).members).toMatchObject([{ name: 'db-1', status: 'leaving' }])
    expect(await valueOf(connection.members())).toMatchObject([{ name: 'web-1', status: 'alive' }])
  } finally {
    await stopAll(...agents)
  }
})
