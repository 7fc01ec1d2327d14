// A query stays in the agent's queue until it has been sent to other nodes (memberlist/state.go, `gossip`), and each of
// them counts the deadline from its arrival (serf/serf.go, `handleQuery`).
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Connection, respond } from 'serfx'
import { agentKinds } from '../support/agents/agents'
import { clusterOf } from '../support/agents/cluster'
import { opened } from '../support/agents/opened'
import { SerfAgent } from '../support/agents/serf-agent'
import { failureOf } from '../support/observe/failure'
import { LONG_TIMEOUT } from '../support/observe/long-timeout'
import { listening } from '../support/observe/recording'
import { valueOf, valuesOf } from '../support/observe/values'
import { runFolder } from '../support/run/run-folder'
import { until } from '../support/time/until'

const timeout = 300

/** The options of an agent whose scripts record their queries, and a function that reads the names. */
function recordingScripts() {
  const cwd = mkdtempSync(join(runFolder(), 'late-queries-'))
  writeFileSync(join(cwd, 'ran'), '')
  const scripts = ['query', 'gather', 'progress', 'everyone', 'by-name', 'ask', 'last'].map(
    (name) => `query:${name}=echo ${name}>>ran`,
  )
  return {
    options: { name: 'second', cwd, config: { event_handlers: scripts } },
    ran: (): string[] => readFileSync(join(cwd, 'ran'), 'utf8').match(/\S+/g) ?? [],
  }
}

const joined = (...agents: SerfAgent[]) => clusterOf(agents.map((agent) => Promise.resolve(agent)))

/** Asks in every way, waits for the deadlines, and returns the error of `ask`. */
async function askEveryWay({ query, gather, queryProgress, ask }: Connection) {
  await valuesOf(query('query', '', { timeout }))
  await valueOf(gather('gather', '', { timeout }))
  await valuesOf(queryProgress('progress', '', { timeout }))
  await valuesOf(query('everyone', '', { timeout, until: 'everyone' }))
  await valueOf(gather('by-name', '', { timeout, filterNodes: ['first', 'second'] }))
  return failureOf(ask('second', 'ask', '', { timeout }))
}

/** The old queries share one packet, and scripts run in order. So all have run once a newer query has. */
async function lateQueries({ query }: Connection, ran: () => string[]): Promise<string[]> {
  await until('an old query has run', () => ran().length > 0)
  await valuesOf(query('last', '', { timeout }))
  await until('the last query has run', () => ran().includes('last'))
  return ran()
    .filter((name) => name !== 'last')
    .sort()
}

describe('of the queries of an agent without a peer, only plain ones', () => {
  it.concurrent('run on a node that joins after their deadline', async () => {
    const { options, ran } = recordingScripts()
    await using first = await SerfAgent.start({ name: 'first', profile: 'lan' })
    using asker = await opened(first)
    expect(await askEveryWay(asker)).toMatchObject({ code: 'NO_MEMBER' })

    await using second = await SerfAgent.start({ ...options, profile: 'lan' })
    await joined(second, first)
    expect(await lateQueries(asker, ran)).toEqual(['query'])
  })

  it.concurrent('run on a failed node that comes back after their deadline', async () => {
    const { options, ran } = recordingScripts()
    await using first = await SerfAgent.start({ name: 'first' })
    await using second = await SerfAgent.start(options)
    await joined(second, first)
    await second.stop()
    using asker = await opened(first)
    // The profile `local` sends to a failed node for 15 s more (memberlist/config.go, `GossipToTheDeadTime`).
    const keepsQueries = async () => {
      await valuesOf(asker.query('probe', '', { timeout: 1_000 }))
      return Number((await valueOf(asker.stats())).serf['query_queue']) >= 3
    }
    await until('the agent keeps its queries', keepsQueries, 120_000)
    expect(await askEveryWay(asker)).toMatchObject({ code: 'NOT_ALIVE' })

    await using restarted = await second.restarted()
    await joined(restarted, first)
    expect(await lateQueries(asker, ran)).toEqual(['query'])
  })
})

it.each(agentKinds)(
  'a single node is asked without its name if that does not fit, on $kind',
  async ({ start }) => {
    const name = 'n'.repeat(100)
    await using agent = await start({ name })
    using connection = await opened(agent)
    await listening(connection, connection.stream('query').pipe(respond(() => 'ok')))
    const payload = 'x'.repeat(760)
    expect(await failureOf(connection.ask(name, 'big', payload))).toMatchObject({ reason: 'TOO_LARGE' })
    const { values } = await valueOf(connection.gather('big', payload, LONG_TIMEOUT))
    expect(values.get(name)?.text).toBe('ok')
  },
)
