import { agentKinds, stopAll } from '../support/agents/agents'
import { opened } from '../support/agents/opened'
import { listening } from '../support/observe/recording'
import { valueOf, valuesOf } from '../support/observe/values'

it.each(agentKinds)('the log of a $kind has lines about members and events', async ({ startCluster }) => {
  const agents = await startCluster({ name: 'web-1' }, { name: 'db-1' })
  try {
    using connection = await opened(agents[0])
    using log = await listening(connection, connection.monitor('info'))
    await valueOf(connection.event('deploy', 'v1'))
    await valuesOf(connection.query('load', '', { timeout: 100 }))
    await valueOf(connection.tags({ role: 'web' }))
    for (const text of [
      'serf: EventMemberJoin: db-1 127.0.0.1',
      'serf: EventMemberUpdate: web-1',
      'agent: Received event: user-event: deploy',
      'agent: Received event: query: load',
      'agent: Received event: member-update',
    ]) {
      expect(await log.find(text, (line) => line.endsWith(text))).toMatch(/^[\d/]{10} [\d:]{8} \[INFO\] /)
    }
  } finally {
    await stopAll(...agents)
  }
})
