import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { opened } from '../support/agents/opened'
import { SerfAgent } from '../support/agents/serf-agent'
import { serf } from '../support/agents/serf-command'
import { listening } from '../support/observe/recording'
import { until } from '../support/time/until'

/** Sends two deploys in quick succession with the command of a page, and returns the events that arrive. */
async function deployTwice(page: string) {
  const text = readFileSync(join(__dirname, '../../docs', page), 'utf8')
  const [, command = ''] = /`serf (event [^`]*deploy) v[\d.]+`/.exec(text) ?? []
  await using agent = await SerfAgent.start()
  using connection = await opened(agent)
  using deploys = await listening(connection, connection.stream('user:deploy'))
  const [subcommand = '', ...args] = command.split(' ')
  for (const version of ['v1', 'v2']) await serf(agent, subcommand, ...args, version)
  await until('the second version', () => deploys.values.some(({ text }) => text === 'v2'))
  return deploys.values
}

// By default, `serf event` coalesces, and the agent would deliver only the second version.
it('the command in getting-started.md delivers each of two deploys in quick succession', async () => {
  expect((await deployTwice('getting-started.md')).map(({ text }) => text)).toEqual(['v1', 'v2'])
})

// Without coalescing, another node can get the two in any order, and its script would save the older version last.
it.each(['events.md', 'handler-events.md'])(
  'the command in %s lets the agent keep only the latest deploy',
  async (page) => {
    expect((await deployTwice(page)).at(-1)).toMatchObject({ text: 'v2', coalesce: true })
  },
)
