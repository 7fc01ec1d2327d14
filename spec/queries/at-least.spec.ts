import { createClient, type GatherOptions, respond } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { agentKinds, stopAll } from '../support/agents/agents'
import { failureOf } from '../support/observe/failure'
import { LONG_TIMEOUT } from '../support/observe/long-timeout'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { recordWarnings } from '../support/observe/warnings'
import { virtualClient } from '../support/peers/virtual-client'

it.each(agentKinds)(
  'gather on a $kind asks nobody if fewer nodes than atLeast are selected',
  async ({ start }) => {
    const agent = await start({ name: 'web-1' })
    try {
      using client = createClient({ port: agent.port, authKey: '' })
      await valueOf(client.tags({ role: 'web' }))
      const asked = observe(client.stream('query:restart').pipe(respond(() => 'ok')))
      const tooFew: GatherOptions[] = [
        { atLeast: 2 },
        { atLeast: 1, filterTags: { role: 'wbe' } },
        { atLeast: 2, filterNodes: ['web-1', 'web-1', 'web-9'] },
        { atLeast: 1, filterNodes: [] },
      ]
      for (const options of tooFew)
        expect(await failureOf(client.gather('restart', 'too few', options))).toMatchObject({
          code: 'TOO_FEW_MEMBERS',
          notSent: true,
          message: expect.stringMatching(`^gather: the option atLeast is ${options.atLeast}, but`),
        })

      const { values } = await valueOf(
        client.gather('restart', 'enough', { ...LONG_TIMEOUT, atLeast: 1, filterTags: { role: 'web' } }),
      )
      expect([...values.keys()]).toEqual(['web-1'])
      expect(await asked.reaches(1)).toMatchObject([{ text: 'enough' }])
    } finally {
      await stopAll(agent)
    }
  },
)

async function startWithFailedDatabase() {
  const members = [{ name: 'db-1', tags: { role: 'db' } }]
  const agent = await TestAgent.start({ name: 'web-1', tags: { role: 'web' }, members })
  agent.onQuery('load', () => '1')
  agent.fail('db-1')
  return agent
}

it('atLeast does not count a node that has failed', async () => {
  await using agent = await startWithFailedDatabase()
  using client = createClient({ port: agent.port, authKey: '' })
  expect(await failureOf(client.gather('load', '', { atLeast: 2 }))).toMatchObject({
    code: 'TOO_FEW_MEMBERS',
  })
})

it('without atLeast, tags that select no member cause one warning and no error', async () => {
  using warnings = recordWarnings()
  await using agent = await startWithFailedDatabase()
  using client = createClient({ port: agent.port, authKey: '' })
  const gather = (options: GatherOptions) => valueOf(client.gather('load', '', options))

  await gather({ filterTags: { role: 'wbe' }, atLeast: 0 })
  await gather({ filterNodes: [] })
  await gather({ filterTags: { role: 'db' } })
  await gather({ filterNodes: ['db-1'], filterTags: { role: 'web' } })
  expect(warnings.messages).toEqual([])

  const nobody = { values: new Map(), errors: new Map(), missing: [], notAlive: [] }
  expect(await gather({ filterTags: { role: 'wbe' } })).toEqual(nobody)
  expect(await gather({ filterTags: { role: 'bd' } })).toEqual(nobody)
  expect(warnings.messages).toEqual([expect.stringContaining('no member has the tags of filterTags')])
})

it('tags that select no member also cause the warning beside filterNodes', async () => {
  using warnings = recordWarnings()
  await using agent = await startWithFailedDatabase()
  // A process prints the warning only once, so this needs another copy of serfx.
  jest.resetModules()
  using client = jest
    .requireActual<{ createClient: typeof createClient }>('serfx')
    .createClient({ port: agent.port, authKey: '' })
  await valueOf(client.gather('load', '', { filterNodes: ['web-1'], filterTags: { role: 'wbe' } }))
  expect(warnings.messages).toEqual([expect.stringContaining('nobody gets the query "load"')])
})

it.each([-1, 1.5, NaN, '3', null])('atLeast refuses %p', (atLeast) => {
  const { client } = virtualClient()
  expect(() => client.gather('load', '', { atLeast: atLeast as number })).toThrow(
    'the option atLeast must be',
  )
})
