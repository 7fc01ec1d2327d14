import type { Socket } from 'node:net'
import { SerfAgent } from '../../support/agents/serf-agent'
import { until } from '../../support/time/until'
import { dashboardOf } from '../dashboard'
import { proxyOf } from '../proxy'
import { built, open, REAL_TIMEOUTS } from './browser'

it.concurrent('several tabs do not wait for each other', async () => {
  await using agent = await SerfAgent.start()
  await using dashboard = await dashboardOf(agent, { page: built() })
  const unanswered = new Set<Socket>()
  const server = { host: '127.0.0.1', port: Number(new URL(dashboard.url).port) }
  using proxy = await proxyOf(server, (chunk, to, isRequest) => {
    if (isRequest && chunk.includes('GET /state')) unanswered.add(to.on('close', () => unanswered.delete(to)))
    else to.write(chunk)
  })
  // A request must time out sooner than Chromium stops waiting for its cache, or this would pass with the cache too.
  const url = `http://${proxy.host}:${proxy.port}/${REAL_TIMEOUTS}`
  await using first = await open(url)
  await using second = await open(url)
  await using third = await open(url)
  const tabs = [first, second, third]
  const allAsk = until('a request of each tab at the same time', () => unanswered.size >= tabs.length, 60_000)
  await expect(allAsk).resolves.toBe(true)
})
