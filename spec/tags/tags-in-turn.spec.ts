import { createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { virtualClient } from '../support/peers/virtual-client'
import { settle } from '../support/time/settle'
import { until } from '../support/time/until'

describe('several tags() calls of one client', () => {
  it('are sent one after the other, because an agent can lose one of two changes that come together', async () => {
    const { agent, client } = virtualClient()
    agent.silent.add('tags')
    const seen = ['0', '1', '2', '3', '4'].map((tag) => observe(client.tags({ tag })))
    const sent = async () => {
      await settle()
      return agent.asked('tags').map(({ body }) => (body as { Tags: { tag: string } }).Tags.tag)
    }
    const answer = (error = '') => {
      const latest = agent.asked('tags').at(-1)
      latest?.connection.reply(latest.seq, undefined, error)
    }
    expect(await sent()).toEqual(['0'])
    answer()
    expect(await sent()).toEqual(['0', '1'])
    expect(seen[0]).toMatchObject({ values: [undefined], completed: true })
    answer('failed')
    expect(await sent()).toEqual(['0', '1', '2'])
    expect(seen[1]?.error).toMatchObject({ code: 'AGENT_ERROR' })
    seen[3]?.unsubscribe()
    seen[2]?.unsubscribe()
    expect(await sent()).toEqual(['0', '1', '2', '4'])
    client.close()
  })

  it.each([
    ['is away', /^tags: not sent, because the connection .* within 2000 ms .*ECONNREFUSED/],
    ['does not answer', /^tags: not sent within 2000 ms .* busy with earlier commands/],
  ])('all time out together when the agent %s, also beside keepTags, and say so', async (fault, message) => {
    const { agent, client, clock } = virtualClient({ timeout: 2_000 })
    observe(client.keepTags({ role: 'web' }))
    await clock.pass(2_900)
    if (fault === 'is away') {
      agent.refusing = true
      agent.drop()
    } else for (const command of ['handshake', 'stats', 'tags']) agent.silent.add(command)
    await clock.pass(150) // Now keepTags waits for a reply.
    const seen = ['1', '2', '3'].map((tag) => observe(client.tags({ tag })))
    await clock.pass(1_999)
    expect(seen.map(({ ended }) => ended)).toEqual([false, false, false])
    await clock.pass(2)
    for (const { error } of seen) {
      expect(error).toMatchObject({
        code: 'TIMEOUT',
        notSent: true,
        message: expect.stringMatching(message),
      })
    }
    client.close()
  })

  it('say how long they had to wait if too little time was left for the reply', async () => {
    const { agent, client, clock } = virtualClient({ timeout: 2_000 })
    agent.silent.add('tags')
    observe(client.tags({ first: '1' }))
    await clock.pass(500)
    const second = observe(client.tags({ second: '2' }))
    await clock.pass(1_600)
    await clock.pass(400)
    expect(second.error).toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringMatching(/within 500 ms.*waited 1500 ms/),
    })
    expect(second.error).not.toHaveProperty('reason')
    client.close()
  })

  it('have one timeout for connecting and the reply together', async () => {
    const { agent, client, clock } = virtualClient({ timeout: 2_000 })
    await valueOf(client.stats())
    agent.silent.add('handshake').add('tags')
    const tags = observe(client.tags({ role: 'web' }))
    await clock.pass(1_500)
    const handshake = agent.asked('handshake').at(-1)
    handshake?.connection.reply(handshake.seq)
    await clock.pass(500)
    expect(agent.asked('tags')).toHaveLength(1)
    expect(tags.error).toMatchObject({ code: 'TIMEOUT' })
  })
})

it('tags and keepTags work if the global Promise has no withResolvers, as with Bluebird', async () => {
  await using agent = await TestAgent.start()
  using client = createClient({ port: agent.port, authKey: '' })
  const original = Promise
  globalThis.Promise = Object.defineProperty(class<T> extends original<T> {}, 'withResolvers', {
    value: undefined,
  })
  try {
    await valueOf(client.tags({ version: '1' }))
    using kept = observe(client.keepTags({ role: 'web' }))
    await until('keepTags has set its tag', () => kept.values.length > 0)
  } finally {
    globalThis.Promise = original
  }
  expect((await valueOf(client.self())).tags).toEqual({ version: '1', role: 'web' })
})
