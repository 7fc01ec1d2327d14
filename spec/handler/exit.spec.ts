// An agent only sends the answer of a script once that has exited, and a query's default deadline is 3.2 s.
import { join } from 'node:path'
import { SerfAgent } from '../support/agents/serf-agent'
import { scriptFolder } from '../support/run/packed'
import { runScript } from '../support/run/run-script'

const script = join(scriptFolder('handler'), 'exits.mjs')
const query = (name: string) => ({ SERF_EVENT: 'query', SERF_QUERY_NAME: name })

async function outcomeOf(env: Record<string, string>) {
  const { status, stdout, stderr } = await runScript(script, { env }, 90_000)
  return { status, answer: String(stdout), stderr }
}

it.each([
  ['text', query('text'), 'ok'],
  ['a promise', query('promise'), 'ok'],
  ['an Observable', query('observable'), 'ok'],
  ['a stream', query('stream'), 'ok'],
  ['the answer of onError', query('failure'), 'instead'],
  ["the query's own respond", query('by-hand'), 'ok'],
  ['a query for nobody', query('other'), ''],
  ['a user event', { SERF_EVENT: 'user', SERF_USER_EVENT: 'deploy' }, ''],
])('nothing keeps a script alive after %s', async (_, env, answer) => {
  expect(await outcomeOf(env)).toEqual({ status: 0, answer, stderr: '' })
})

it.each(['members', 'event', 'tags', 'membership', 'reachability'])(
  'a client that is not closed does not keep a script alive after %s',
  async (name) => {
    await using agent = await SerfAgent.start()
    const env = { ...query(name), SERF_RPC_ADDR: `${agent.host}:${agent.port}` }
    expect(await outcomeOf(env)).toEqual({ status: 0, answer: 'ok', stderr: '' })
  },
)

it.each([
  ['its own timer', 'timer', 'Timeout'],
  ['a Connection that is not closed', 'open-connection', 'a connection'],
])('these specs notice if a script stays because of %s', async (_, name, reason) => {
  await using agent = await SerfAgent.start()
  const env = { ...query(name), SERF_RPC_ADDR: `${agent.host}:${agent.port}` }
  expect(await outcomeOf(env)).toMatchObject({ status: 1, stderr: expect.stringContaining(reason) })
})
