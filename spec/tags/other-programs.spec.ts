import { Subject } from 'rxjs'
import { type Client, createClient, respond } from 'serfx'
import { SerfAgent } from '../support/agents/serf-agent'
import { observe } from '../support/observe/recording'
import { valueOf, valuesOf } from '../support/observe/values'

describe('keepTags, beside programs that do not use it,', () => {
  let agent: SerfAgent
  let client: Client
  let other: Client
  beforeEach(async () => {
    agent = await SerfAgent.start({ name: 'web-1' })
    client = createClient({ port: agent.port })
    other = createClient({ port: agent.port })
  })
  afterEach(async () => {
    client.close()
    other.close()
    await agent.stop()
  })

  async function keepRole() {
    const stop$ = new Subject<void>()
    const kept = observe(client.keepTags({ role: 'web' }, { until: stop$ }))
    await kept.reaches(1)
    return async () => {
      stop$.next()
      expect(await kept.ends()).toMatchObject({ completed: true })
      return (await valueOf(other.stats())).tags
    }
  }

  // `keep-tags` is the query with which the programs of a node ask each other before they remove a tag.
  it.each(['usage: handler.sh EVENT', '42'])(
    'removes its tags if a handler answers every query with %j',
    async (answer) => {
      const answered = observe(other.stream('query').pipe(respond(() => answer)))
      await valueOf(other.stats())
      const stop = await keepRole()
      expect(await stop()).toEqual({})
      expect(answered.values).toMatchObject([{ name: 'keep-tags' }])
    },
  )

  it('ignores a query keep-tags that is not a list of tags, and still answers the next one', async () => {
    const stop = await keepRole()
    const ask = (payload: string, timeout?: number) =>
      other.query('keep-tags', payload, { timeout, until: { responses: 1 } })
    expect(await valuesOf(ask('not JSON'))).toEqual([])
    expect(await valueOf(ask('["role"]', 60_000))).toMatchObject({ text: '["role"]' })
    expect(await stop()).toEqual({})
  })

  it('does not take over another tag that its client sets with tags()', async () => {
    const stop = await keepRole()
    await valueOf(client.tags({ zone: 'a' }))
    expect(await stop()).toEqual({ zone: 'a' })
  })
})
