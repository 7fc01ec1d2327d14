import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { map } from 'rxjs'
import { type Connection, ofQuery, respond } from 'serfx'
import type { ScriptEvent } from 'serfx/handler'
import { pipeline } from '../fixtures/handler/pipeline'
import { opened } from '../support/agents/opened'
import { SerfAgent } from '../support/agents/serf-agent'
import { joinAgents, serf } from '../support/agents/serf-command'
import { valueOf } from '../support/observe/values'
import { compileScript } from '../support/run/compile-script'
import { scriptFolder } from '../support/run/packed'
import { scriptCommand } from '../support/run/script-command'
import { until } from '../support/time/until'

const folder = scriptFolder('handler')
compileScript(folder, 'pipeline-script.cts')
const DEADLINE = 60_000
jest.setTimeout(4 * DEADLINE)

const file = join(folder, 'events.jsonl')
const recorded = (): ScriptEvent[] =>
  existsSync(file)
    ? readFileSync(file, 'utf8')
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line) as ScriptEvent)
    : []

/** Waits for an event of this type that has this name, or that is about this member. */
function event(type: ScriptEvent['type'], name: string): Promise<ScriptEvent> {
  const names = (event: ScriptEvent) =>
    'members' in event ? event.members.map(({ name }) => name) : [event.name]
  const isIt = (event: ScriptEvent) => event.type === type && names(event).includes(name)
  return until(`${type} of ${name} is recorded`, () => recorded().find(isIt), DEADLINE)
}

it('an agent starts its script for all seven types of event', async () => {
  const tags = { role: 'web', list: '1,2', sum: 'a=b', path: 'x/y' }
  const config = { event_handlers: [scriptCommand('record.mjs')] }
  await using agent = await SerfAgent.start({ tags, config, cwd: folder, env: { RECORD_FILE: file } })
  await using leaving = await SerfAgent.start({ name: 'node-b', tags: { role: 'a,b', z: '' } })
  await using failing = await SerfAgent.start({ name: 'node-c' })
  const context = {
    self: { name: 'node-a', role: 'web', tags: { ROLE: 'web', LIST: '1,2', SUM: 'a=b', PATH: 'x/y' } },
    environment: expect.objectContaining({ SERF_SELF_NAME: 'node-a', SERF_TAG_SUM: 'a=b' }),
  }
  /** An event about this member, and perhaps others. */
  const about = (name: string, tags: Record<string, string>) => {
    const raw = expect.stringContaining(`${name}\t127.0.0.1\t`)
    const member = { name, addr: '127.0.0.1', role: tags['role'] ?? '', tags, raw }
    return { members: expect.arrayContaining([member]), ...context }
  }
  const named = (name: string, text: string) => {
    const payload = { type: 'Buffer', data: [...Buffer.from(text)] } // As JSON has it.
    return { name, ltime: expect.any(Number), payload, text, ...context }
  }

  expect(await event('member-join', 'node-a')).toEqual({ type: 'member-join', ...about('node-a', tags) })
  await joinAgents(agent, leaving, failing)
  await serf(agent, 'event', '-coalesce=false', 'deploy', 'abc\n\n')
  await serf(agent, 'query', '-timeout=1s', 'load', 'foo')
  expect(await event('member-join', 'node-b')).toMatchObject(about('node-b', { role: 'a,b', z: '' }))
  await event('member-join', 'node-c')

  const fail = async () => {
    await failing.stop()
    expect(await event('member-failed', 'node-c')).toMatchObject(about('node-c', {}))
    await serf(agent, 'force-leave', '-prune', 'node-c')
    expect(await event('member-reap', 'node-c')).toMatchObject(about('node-c', {}))
  }
  const leave = async () => {
    await serf(leaving, 'tags', '-set', 'z=1', '-delete', 'role')
    expect(await event('member-update', 'node-b')).toMatchObject(about('node-b', { z: '1' }))
    const left = leaving.exited()
    await serf(leaving, 'leave')
    await left
    // Its last message may have been lost. Then the other agent would take it for failed.
    await serf(agent, 'force-leave', 'node-b')
    expect(await event('member-leave', 'node-b')).toMatchObject(about('node-b', { z: '1' }))
  }
  await Promise.all([fail(), leave()])
  expect(await event('user', 'deploy')).toEqual({ type: 'user', ...named('deploy', 'abc\n\n') })
  expect(await event('query', 'load')).toEqual({ type: 'query', ...named('load', 'foo') })
})

it('a script gets the same name and tags as `members` if one tag is in Latin-1', async () => {
  const config = { event_handlers: [`member-update=${scriptCommand('record.mjs')}`] }
  const options = { name: 'büro-1', tags: { role: 'küche' }, config, cwd: folder, env: { RECORD_FILE: file } }
  await using agent = await SerfAgent.start(options)
  using connection = await opened(agent)
  const tags = { role: 'küche', owner: 'M\u{10fefc}ller' }
  await valueOf(connection.tags(tags))
  expect(await valueOf(connection.members())).toMatchObject([{ name: 'büro-1', tags }])
  expect(await event('member-update', 'büro-1')).toMatchObject({ members: [{ role: 'küche', tags }] })
})

it('one pipeline gives the same answers in a script and in a program', async () => {
  const config = { event_handlers: [`query=${scriptCommand('pipeline-script.cjs')}`] }
  await using scripted = await SerfAgent.start({ config, cwd: folder })
  await using agent = await SerfAgent.start()
  using toScript = await opened(scripted)
  using program = await opened(agent)
  const stream$ = program.stream(['query:upcase', 'query:reverse'])
  pipeline({ ofQuery, respond })(stream$).subscribe({ error: () => undefined })
  await valueOf(program.stats()) // An agent serves a connection in order, so it streams by now.

  // An agent runs its scripts one after another, so the last answer comes late.
  const answerOf = (connection: Connection, name: string, payload: string): Promise<string> => {
    const answer$ = connection.query(name, payload, { timeout: DEADLINE, until: 'everyone' })
    return valueOf(answer$.pipe(map((answer) => answer.payload.toString('latin1'))), DEADLINE)
  }
  const payloads = ['grün', ' a  b ', 'one\ntwo', '$HOME `id` "quoted" \\ %s', '\t', 'x'.repeat(400)]
  const both = [toScript, program].map((connection) =>
    Promise.all([
      ...payloads.map((payload) => answerOf(connection, 'reverse', payload)),
      answerOf(connection, 'upcase', 'grün\n'),
    ]),
  )
  const reversed = payloads.map((payload) => Buffer.from(payload).reverse().toString('latin1'))
  const upper = Buffer.from('GRÜN').toString('latin1')
  // A script does not see a newline at the end, because the agent adds one where there is none.
  expect(await Promise.all(both)).toEqual([
    [...reversed, upper],
    [...reversed, `${upper}\n`],
  ])
})
