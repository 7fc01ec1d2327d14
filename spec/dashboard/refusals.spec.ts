import { ACTIONS } from '../../examples/dashboard/state'
import { startCluster } from '../support/agents/cluster'
import { serf } from '../support/agents/serf-command'
import { until } from '../support/time/until'
import { API, connected, post, WEB_1 } from './dashboard'

const QUERY = { name: 'restart', payload: '', filterNodes: [], timeout: 100 }

it.concurrent.each([
  ['leave', undefined, 'A value is missing'],
  ['leave', {}, '"node" must have the name of the agent'],
  ['force-leave', { node: WEB_1, prune: false }, '"status" must have the status of the member'],
  ['query', { ...QUERY, tag: { role: 'web' } }, 'name, payload, filterNodes, tags, timeout, not "tag"'],
  ['query', { ...QUERY, filterTags: { role: 'web' } }, 'not "filterTags"'],
  ['query', { ...QUERY, filterNodes: { name: WEB_1 } }, '"filterNodes" must be a list'],
  ['query', { ...QUERY, filterNodes: '' }, '"filterNodes" must be a list'],
  ['query', { ...QUERY, tags: '' }, '"tags" must be an object'],
])('refuses /%s with %j, and sends nothing', async (action, body, reason) => {
  const agents = await startCluster({ name: API }, { name: WEB_1 })
  await using agent = agents[0]
  await using other = agents[1]
  if (!agent || !other) throw new Error('no agents')
  await using dashboard = await connected(agent, { allow: ACTIONS })

  const response = await post(dashboard.url + action, body)
  expect([response.status, await response.json()]).toEqual([400, { error: expect.stringContaining(reason) }])
  await serf(agent, 'event', '-coalesce=false', 'afterwards')
  await until('a later event', () => agent.log.includes('user-event: afterwards'))
  expect(agent.log).not.toMatch(/leav|query/i)
})
