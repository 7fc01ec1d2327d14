/** `filterTags`, `membersFiltered` and `filterMembers` select the same members. */
import * as fc from 'fast-check'
import { count, firstValueFrom, of } from 'rxjs'
import { type Connection, filterMembers, respond, type Selector } from 'serfx'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { opened } from '../support/agents/opened'
import { fromPage } from '../support/hosts/manual'
import { allAnswersOf } from '../support/observe/all-answers'
import { listening, observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'

type Tags = Record<string, Selector>

const listedBy = async (connection: Connection, tags: Tags) =>
  (await valueOf(connection.membersFiltered({ tags }))).map(({ name }) => name).sort()

async function filteredBy(connection: Connection, tags: Tags) {
  const members = new Map((await valueOf(connection.members())).map((member) => [member.name, member]))
  return [...(await firstValueFrom(of(members).pipe(filterMembers({ tags })))).keys()].sort()
}

describe.each(agentKinds)('in a cluster of $kind,', ({ startCluster }) => {
  const os = fromPage('members.md', /also works for `([^`]+)`/)
  let cluster: readonly [Agent, ...Agent[]]
  let connection: Connection
  let responders: Connection[]

  beforeAll(async () => {
    cluster = await startCluster(
      { name: 'exact', tags: { env: 'prod', version: '1.4.0+7', os } },
      { name: 'longer', tags: { env: 'preprod', version: '1.4.0+70', os: `${os} ` } },
      { name: 'similar', tags: { env: 'PROD', version: '1.4.07', os: os.replace(/[()]/g, '') } },
    )
    connection = await opened(cluster[0])
    responders = await Promise.all(cluster.map((agent) => opened(agent)))
    for (const one of responders) await listening(one, one.stream('query:who').pipe(respond(() => 'me')))
  })
  afterAll(async () => {
    for (const one of [connection, ...responders]) one.close()
    await stopAll(...cluster)
  })

  it.each<[Tags, string[]]>([
    [{ env: 'prod' }, ['exact']],
    [{ version: '1.4.0+7' }, ['exact']],
    [{ os: [os] }, ['exact']],
    [{ env: ['prod', 'PROD'] }, ['exact', 'similar']],
    [{ env: /prod/ }, ['exact', 'longer']],
    [{ env: /^prod$/i }, ['exact', 'similar']],
    [{ env: /prod/, version: /\d\d$/ }, ['longer']],
    [{ env: 'pro.' }, []],
    [{ env: [] }, []],
  ])('%p selects %j', async (tags, names) => {
    // The agents apply the patterns of a `query`, while `gather` also has to work out whom to wait for.
    const query$ = connection.query('who', '', { filterTags: tags, timeout: 1_000 })
    expect((await allAnswersOf(names.length, query$)).map(({ from }) => from).sort()).toEqual(names)
    const options = { filterTags: tags, timeout: 4_000, retries: 3, atLeast: 0 }
    const { values, missing } = await valueOf(connection.gather('who', '', options))
    expect([[...values.keys()], missing]).toEqual([names, []])
    expect(await listedBy(connection, tags)).toEqual(names)
    expect(await filteredBy(connection, tags)).toEqual(names)
  })
})

// Few letters, so that many selectors match.
const value = fc.string({
  unit: fc.constantFrom(...'aab.+-*|(\\^$[ ü\n'.split('')),
  minLength: 1,
  maxLength: 3,
})
const atom = fc.constantFrom('a', 'A', 'b+', '.', '\\.', '[a.]', '[^a]', '(a|b)', 'a?', '\\w', 'ü', '\\+')
const pattern = fc
  .tuple(
    fc.constantFrom('', '^'),
    fc.array(atom, { minLength: 1, maxLength: 2 }),
    fc.constantFrom('', '$', '|b'),
    fc.constantFrom('', 'i', 'g', 's', 'm', 'u'),
  )
  .map(([start, atoms, end, flags]) => new RegExp(start + atoms.join('') + end, flags))
const tagAndSelector = value.chain((own) => {
  const wanted = fc.oneof(fc.constant(own), value)
  const plain = wanted.filter((text) => !/[*|(\\^$[]|\.\+/.test(text))
  return fc.tuple(fc.constant(own), fc.oneof(plain, fc.array(wanted, { maxLength: 3 }), pattern))
})

it.each(agentKinds)('all three agree on random values, lists and patterns, on $kind', async ({ start }) => {
  await using agent = await start({ name: 'own' })
  using connection = await opened(agent)
  using asked = await listening(connection, connection.stream('query'))
  const outcomes = new Set<number>()
  let round = 0
  await fc.assert(
    fc.property(tagAndSelector, async ([own, selector]) => {
      const tags = { tag: selector }
      const name = `round-${round++}`
      await valueOf(connection.tags({ tag: own }))
      // An agent handles its own queries in order, so the first has been filtered when the second arrives.
      await valueOf(connection.query(name, '', { filterTags: tags, timeout: 1 }).pipe(count()))
      observe(connection.query(`after-${name}`, '', { timeout: 1_000 }))
      await asked.find('the last query', (query) => query.name === `after-${name}`)

      const selected = asked.values.some((query) => query.name === name) ? ['own'] : []
      expect([await listedBy(connection, tags), await filteredBy(connection, tags)]).toEqual([
        selected,
        selected,
      ])
      outcomes.add(selected.length)
    }),
    { numRuns: 300 },
  )
  expect([...outcomes].sort()).toEqual([0, 1])
})
