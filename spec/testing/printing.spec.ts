import { inspect } from 'node:util'
import { TestAgent } from 'serfx/testing'

it('a TestAgent prints as its name, address and state, without its keys', async () => {
  const encryptKey = Buffer.alloc(16, 1).toString('base64')
  await using agent = await TestAgent.start({ name: 'web-1', authKey: 'secret', encryptKey })
  const address = `127.0.0.1:${agent.port}`
  expect(inspect(agent)).toBe(`TestAgent { web-1, ${address}, running }`)
  expect(JSON.stringify(agent)).toBe(JSON.stringify({ name: 'web-1', address, running: true }))
  await agent.stop()
  expect(inspect(agent)).toBe(`TestAgent { web-1, ${address}, stopped }`)
})
