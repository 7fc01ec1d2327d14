import { Client, type ClientOptions } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { valueOf } from '../support/observe/values'

class Service extends Client {
  readonly connection = 'of the database'
  readonly lifecycle = 'started'

  constructor(readonly options: { serf: ClientOptions }) {
    super(options.serf)
  }
}

it('a subclass of Client can have fields of any name, and works through a Proxy', async () => {
  await using agent = await TestAgent.start({ name: 'web-1' })
  const service = new Proxy(new Service({ serf: { port: agent.port, authKey: '' } }), {})
  expect((await valueOf(service.self())).name).toBe('web-1')
  expect(service.toJSON()).toEqual({ addresses: [`127.0.0.1:${agent.port}`], status: 'ready' })
  expect(service.lastError).toBeUndefined()
  await valueOf(service.drain())
})
