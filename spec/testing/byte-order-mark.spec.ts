import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createClient, respond } from 'serfx'
import { runHandler, TestAgent } from 'serfx/testing'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { runFolder } from '../support/run/run-folder'
import { until } from '../support/time/until'

const text = '{"version":"1.2.3"}'
const payload = Buffer.from(`\ufeff${text}`)

describe('as in a client, text leaves out a byte order mark, and payload keeps it:', () => {
  it('in onUserEvent and onQuery', async () => {
    await using agent = await TestAgent.start()
    using client = createClient({ port: agent.port })
    const received: unknown[] = []
    agent.onUserEvent('config', (event) => void received.push(event))
    agent.onQuery('check', (query) => void received.push(query))
    await valueOf(client.event('config', payload))
    observe(client.query('check', payload))
    await until('the event and the query', () => received.length === 2)
    expect(received).toMatchObject([
      { text, payload },
      { text, payload },
    ])
  })

  it('in the answer to agent.query', async () => {
    await using agent = await TestAgent.start({ queryTimeout: 60_000 })
    using client = createClient({ port: agent.port })
    observe(client.stream('query:version').pipe(respond(() => payload)))
    await agent.streaming('query:version')
    expect(await agent.query('version')).toEqual({ text, payload })
  })

  it('in the answer of runHandler', async () => {
    const cwd = runFolder()
    writeFileSync(join(cwd, 'marked.cjs'), `process.stdout.write(${JSON.stringify(String(payload))})`)
    const query = { type: 'query', name: 'version' } as const
    const { answer } = await runHandler('node marked.cjs', query, { cwd, timeout: 60_000 })
    expect(answer).toEqual({ text, payload })
  })
})
