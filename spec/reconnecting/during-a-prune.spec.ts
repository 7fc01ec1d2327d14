import { createClient } from 'serfx'
import { startCluster } from '../support/agents/cluster'
import { pruneDuringEvents } from '../support/agents/prune'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { until } from '../support/time/until'

// Before Serf 0.11.0, the agent is silent for 6 s, and can crash if the client ends its streams meanwhile.
it('a client with default options keeps its connection while a live member is pruned', async () => {
  const agents = await startCluster({ name: 'api-1' }, { name: 'web-1' }, { name: 'web-2' })
  await using agent = agents[0]
  await using survivor = agents[1]
  await using retired = agents[2]
  if (!agent || !survivor || !retired) throw new Error('no agents')
  using client = createClient({ host: agent.host, port: agent.port })
  const status = observe(client.status$)
  const gaps = observe(client.gaps$)
  const events = observe(client.stream('user:deploy'))
  const members = observe(client.membership())
  const tags = observe(client.keepTags({ role: 'api' }))
  await members.find('the role', (map) => map.get(agent.name)?.tags['role'] === 'api')

  const sent = await pruneDuringEvents(agent, [retired])
  await until('the member is gone', () => members.values.at(-1)?.has(retired.name) === false)
  await events.reaches(sent)
  expect(events.values.map(({ text }) => text)).toEqual(
    Array.from({ length: sent }, (_, index) => `v${index}`),
  )
  expect([status.values, gaps.values]).toEqual([['idle', 'connecting', 'ready'], []])
  expect([events.ended, members.ended, tags.ended]).toEqual([false, false, false])
  expect((await valueOf(client.self())).tags).toEqual({ role: 'api' })
})
