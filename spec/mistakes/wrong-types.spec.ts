import { Socket } from 'node:net'
import { createClient, parse, respond } from 'serfx'
import { AsyncJob } from 'serfx/jobs'
import { TestAgent } from 'serfx/testing'
import { observe } from '../support/observe/recording'

it.each<[string, () => unknown, string]>([
  [
    'a socket instead of a function',
    () => createClient({ socket: new Socket() as never }),
    'the option socket must be a function',
  ],
  [
    'a logger as onError',
    () => parse(({ text }) => text, { onError: console as never }),
    'the option onError must be a function',
  ],
  [
    'a function as the command of a job',
    () => new AsyncJob({ command: String as never, state: 'job.json' }),
    'command must be a string or an array',
  ],
])('%s is a TypeError that names the mistake', (_what, call, message) => {
  expect(call).toThrow(TypeError)
  expect(call).toThrow(message)
})

it('an object as the answer of respond is a TypeError that suggests JSON.stringify', async () => {
  await using agent = await TestAgent.start()
  using client = createClient({ port: agent.port })
  const answering = observe(client.stream('query').pipe(respond(() => ({ load: 1 }) as never)))
  await agent.streaming('query')
  observe(client.query('load'))
  await answering.ends()
  expect(answering.error).toBeInstanceOf(TypeError)
  expect(answering.error).toHaveProperty('message', expect.stringContaining('JSON.stringify(value)'))
})
