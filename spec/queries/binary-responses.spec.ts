import { type Client, createClient, parse, respond } from 'serfx'
import { type Agent, agentKinds } from '../support/agents/agents'
import { LONG_TIMEOUT } from '../support/observe/long-timeout'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'

const LATIN_1 = Buffer.from('"grün"', 'latin1')

describe.each(agentKinds)('a response that is not UTF-8, from $kind,', ({ start }) => {
  let agent: Agent
  let client: Client
  beforeAll(async () => {
    agent = await start({ name: 'web-1' })
    client = createClient({ port: agent.port })
    observe(client.stream('query:echo').pipe(respond(({ payload }) => payload)))
    await valueOf(client.stats())
  })
  afterAll(async () => {
    client.close()
    await agent.stop()
  })

  it.each([
    ['UTF-16', Buffer.from('\ufeffa', 'utf16le'), '\ufffd\ufffda\0'],
    ['Latin-1', Buffer.from('grün', 'latin1'), 'gr\ufffdn'],
  ])('has its bytes and its text: %s', async (_encoding, bytes, text) => {
    const response = await valueOf(client.ask('web-1', 'echo', bytes, LONG_TIMEOUT))
    expect([response.payload, response.text]).toEqual([bytes, text])
  })

  it('still has its text after parse', async () => {
    const parsed$ = client
      .ask('web-1', 'echo', LATIN_1, LONG_TIMEOUT)
      .pipe(parse(({ text }) => JSON.parse(text) as string))
    const { data, text, from } = await valueOf(parsed$)
    expect([data, text, from]).toEqual(['gr\ufffdn', '"gr\ufffdn"', 'web-1'])
  })

  it('is a value of gather without parse', async () => {
    const { values } = await valueOf(client.gather('echo', LATIN_1, LONG_TIMEOUT))
    expect(values.get('web-1')?.text).toBe('"gr\ufffdn"')
  })
})
