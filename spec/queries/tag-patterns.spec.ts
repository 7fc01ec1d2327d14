/** What members.md and mistakes.md say about quoted and empty patterns. */
import { runInNewContext } from 'node:vm'
import { type Connection, respond } from 'serfx'
import { type Agent, agentKinds, stopAll } from '../support/agents/agents'
import { opened } from '../support/agents/opened'
import { fromPage } from '../support/hosts/manual'
import { allAnswersOf } from '../support/observe/all-answers'
import { listening } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'

type Patterns = Record<string, string>

const version = (): string => fromPage('members.md', /put a value such as `([^`]+)`/)
const quoted = (): string =>
  runInNewContext(fromPage('members.md', /between `\\Q` and `\\E`: `([^`]+)`/)) as string

describe.each(agentKinds)('on $kind,', ({ startCluster }) => {
  let cluster: readonly [Agent, ...Agent[]]
  let connection: Connection
  let responders: Connection[]

  beforeAll(async () => {
    cluster = await startCluster(
      { name: 'exact', tags: { role: 'web', version: version() } },
      { name: 'longer', tags: { role: 'db', version: `${version()}0` } },
      { name: 'similar', tags: { version: version().replace('+', '') } },
    )
    connection = await opened(cluster[0])
    responders = await Promise.all(cluster.map((agent) => opened(agent)))
    for (const one of responders) await listening(one, one.stream('query:who').pipe(respond(() => 'me')))
  })
  afterAll(async () => {
    for (const one of [connection, ...responders]) one.close()
    await stopAll(...cluster)
  })

  /** The agents apply the patterns of a `query`, while `gather` also has to work out whom to wait for. */
  async function expectAsked(filterTags: Patterns, names: string[]): Promise<void> {
    const answers = await allAnswersOf(
      names.length,
      connection.query('who', '', { filterTags, timeout: 1_000 }),
    )
    expect(answers.map(({ from }) => from).sort()).toEqual(names)
    const { values, missing } = await valueOf(
      connection.gather('who', '', { filterTags, timeout: 4_000, retries: 3 }),
    )
    expect([[...values.keys()].sort(), missing]).toEqual([names, []])
  }

  const listed = async (tags: Patterns) =>
    (await valueOf(connection.membersFiltered({ tags }))).map(({ name }) => name)

  it('a version between \\Q and \\E selects only the node that has it', async () => {
    await expectAsked({ version: quoted() }, ['exact'])
    expect(await listed({ version: quoted() })).toEqual(['exact'])
  })

  it('an unquoted version selects another node', async () => {
    await expectAsked({ version: `^${version()}$` }, ['similar'])
    expect(await listed({ version: version() })).toEqual(['similar'])
  })

  it.each([
    ['unset', {}],
    ['empty', { ROLE: '' }],
  ])('a pattern from a variable that is %s asks all nodes', async (_, env) => {
    const filter = fromPage(
      'mistakes.md',
      /`filterTags: ([^`]+)` asks \*\*all\*\* nodes if `ROLE` is unset or empty/,
    )
    const filterTags = { ...(runInNewContext(`(${filter})`, { process: { env } }) as Patterns) }
    await expectAsked(filterTags, ['exact', 'longer', 'similar'])
  })
})
