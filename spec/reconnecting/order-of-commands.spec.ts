import { filter } from 'rxjs'
import { createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { observe } from '../support/observe/recording'
import { until } from '../support/time/until'

it('after a reconnection, a command from `ready` is sent before those that have waited, and one from gaps$ after them', async () => {
  await using agent = await TestAgent.start()
  using client = createClient({ host: agent.host, port: agent.port })
  using requests = observe(agent.requests$.pipe(filter(({ command }) => command === 'event')))
  using status = observe(client.status$)
  observe(client.stream('user'))
  await agent.streaming('user')
  await agent.stop()
  await until('it has noticed the loss', () => status.values.includes('reconnecting'))

  observe(client.event('waited'))
  client.gaps$.subscribe(() => observe(client.event('gap')))
  client.status$.pipe(filter((one) => one === 'ready')).subscribe(() => observe(client.event('ready')))
  await agent.restart()
  await requests.reaches(3)
  expect(requests.values).toMatchObject(['ready', 'waited', 'gap'].map((Name) => ({ body: { Name } })))
})
