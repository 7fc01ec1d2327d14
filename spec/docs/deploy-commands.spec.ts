import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { opened } from '../support/agents/opened'
import { SerfAgent } from '../support/agents/serf-agent'
import { serf } from '../support/agents/serf-command'
import { listening } from '../support/observe/recording'
import { until } from '../support/time/until'

// By default, `serf event` coalesces, and the agent would deliver only the second version.
it.each(['getting-started.md', 'handler-events.md', 'events.md'])(
  'the command in %s delivers each of two deploys in quick succession',
  async (page) => {
    const text = readFileSync(join(__dirname, '../../docs', page), 'utf8')
    const [, command = ''] = /`serf (event [^`]*deploy) v[\d.]+`/.exec(text) ?? []
    await using agent = await SerfAgent.start()
    using connection = await opened(agent)
    using deploys = await listening(connection, connection.stream('user:deploy'))
    const [subcommand = '', ...args] = command.split(' ')
    for (const version of ['v1', 'v2']) await serf(agent, subcommand, ...args, version)
    await until('the second version', () => deploys.values.some(({ text }) => text === 'v2'))
    expect(deploys.values.map(({ text }) => text)).toEqual(['v1', 'v2'])
  },
)
