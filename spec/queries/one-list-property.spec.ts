import * as fc from 'fast-check'
import { createClient, type QueryResponse } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { valueOf, valuesOf } from '../support/observe/values'

const NAMES = ['a', 'b', 'c', 'd', 'e']

const node = fc.record({
  status: fc.constantFrom('alive', 'failed', 'left', 'unknown'),
  role: fc.constantFrom('web', 'db'),
  answer: fc.constantFrom('1', 'not JSON', undefined),
})
const change = fc.record({
  name: fc.constantFrom(...NAMES),
  action: fc.constantFrom('join', 'join', 'fail', 'leave'),
})
const plan = fc.record({
  nodes: fc.array(node, { minLength: NAMES.length, maxLength: NAMES.length }),
  /** The changes just before the agent sends each query, which is after the client has read the members. */
  changes: fc.array(fc.array(change, { minLength: 1, maxLength: 6 }), { minLength: 1, maxLength: 3 }),
  filterNodes: fc.option(fc.subarray(['asker', ...NAMES]), { nil: undefined, freq: 2 }),
  byRole: fc.boolean(),
})
type Plan = typeof plan extends fc.Arbitrary<infer T> ? T : never

async function start({ nodes, changes, filterNodes, byRole }: Plan) {
  const all = nodes.map((one, index) => ({ ...one, name: NAMES[index] ?? '' }))
  const members = all.flatMap(({ name, status, role }) =>
    status === 'unknown' ? [] : { name, status, tags: { role } },
  )
  const agent = await TestAgent.start({ name: 'asker', tags: { role: 'web' }, members, queryTimeout: 1 })
  const nodeNamed = (name: string) => all.find((one) => one.name === name)
  agent.onQuery('load', ({ node }) => nodeNamed(node)?.answer)
  const remaining = [...changes]
  agent.requests$.subscribe(({ command }) => {
    if (command !== 'query') return
    for (const { name, action } of remaining.shift() ?? [])
      if (action === 'join') agent.join({ name, tags: { role: nodeNamed(name)?.role ?? '' } })
      else if (agent.members.some((member) => member.name === name)) agent[action](name)
  })
  const selected = [{ name: 'asker', status: 'alive', role: 'web' }, ...all].filter(
    ({ name, status, role }) => {
      if (byRole && role !== 'web' && status !== 'unknown') return false
      return filterNodes?.includes(name) ?? ['alive', 'failed'].includes(status)
    },
  )
  const client = createClient({ port: agent.port })
  return {
    client,
    filters: { ...(filterNodes && { filterNodes }), ...(byRole && { filterTags: { role: 'web' } }) },
    selected,
    [Symbol.asyncDispose]: () => (client.close(), agent.stop()),
  }
}
type SetUp = Awaited<ReturnType<typeof start>>

interface Lists {
  answered: string[]
  missing: readonly string[]
  notAlive: readonly string[]
}

async function gathered({ client, filters }: SetUp): Promise<Lists[]> {
  const parse = ({ text }: QueryResponse): unknown => JSON.parse(text)
  const result = await valueOf(
    client.gather('load', undefined, { ...filters, parse, retries: 2, atLeast: 0 }),
  )
  return [{ ...result, answered: [...result.values.keys(), ...result.errors.keys()] }]
}

async function snapshots({ client, filters }: SetUp): Promise<Lists[]> {
  const all = await valuesOf(client.queryProgress('load', undefined, { ...filters, requestAck: true }))
  return all.map((snapshot) => ({ ...snapshot, answered: [...snapshot.responses.keys()] }))
}

it.each([
  ['gather', gathered],
  ['queryProgress', snapshots],
])('%s has each selected node in one list, while members come and go', async (_, ask) => {
  let comebacks = 0
  await fc.assert(
    fc.property(plan, async (plan) => {
      await using setUp = await start(plan)
      const { selected } = setUp
      const results = await ask(setUp)
      for (const { answered, missing, notAlive } of results) {
        const listed = [...answered, ...missing, ...notAlive]
        expect(listed).toEqual([...new Set(listed)])
        expect(listed).toEqual(expect.arrayContaining(selected.map(({ name }) => name)))
      }
      if (selected.some(({ name, status }) => status !== 'alive' && results.at(-1)?.answered.includes(name)))
        comebacks++
    }),
    { seed: 1, numRuns: 200 },
  )
  expect(comebacks).toBeGreaterThan(10)
})
