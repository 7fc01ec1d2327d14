// Faults and orders of events that the specs on hosts cannot bring about reliably.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { filter, map } from 'rxjs'
import { TestAgent } from 'serfx/testing'
import { fromPage, replaced, withoutPause } from '../support/hosts/manual'
import { observe } from '../support/observe/recording'
import { folder, save, start } from '../support/run/manual-program'
import { until } from '../support/time/until'

const requestsOf = (agent: TestAgent, name: string) =>
  observe(
    agent.requests$.pipe(
      filter(({ command }) => command === name),
      map(({ body }) => body),
    ),
  )

it('pausable.mjs does not set its role even for a moment if it starts paused', async () => {
  await using agent = await TestAgent.start({ tags: { maintenance: 'yes', port: '80' } })
  using changes = requestsOf(agent, 'tags')
  await using program = start(agent, save('pausable.mjs'))
  await until('the old port is gone', () => agent.members[0]?.tags['port'] === undefined)
  expect(changes.values).toEqual([{ Tags: {}, DeleteTags: ['port'] }])
  expect(program.output.stderr).toBe('')
})

it('pausable.mjs keeps running if it loses its agent while it removes its tags', async () => {
  await using agent = await TestAgent.start()
  const role = () => agent.members[0]?.tags['role']
  await using program = start(agent, save('pausable.mjs'))
  await until('the role is set', role)
  agent.faults.next('tags').drop('rst')
  using changes = requestsOf(agent, 'tags')
  agent.update(agent.name, { role: 'web', port: '8080', maintenance: 'yes' })
  await changes.reaches(1)
  await until('the role is gone', () => !role())
  agent.update(agent.name, {})
  await until('the role is back', role)
  expect(program.output.stderr).toBe('')
})

it('peers.mjs leaves out a member with an invalid port', async () => {
  const ports = ['0', '1', '65535', '65536', '0x50']
  await using agent = await TestAgent.start({
    members: ports.map((port) => ({ tags: { role: 'web', port } })),
  })
  await using program = start(agent, save('peers.mjs'))
  await program.printed(':8080/')
  expect(new Set(program.output.stdout.match(/(?<=:)\w+(?=\/)/g))).toEqual(new Set(['1', '65535', '8080']))
})

it('prometheus-targets.mjs keeps a failed member that shares only its IP address with an alive one', async () => {
  await using agent = await TestAgent.start({
    name: 'monitor',
    members: [
      { name: 'replaced', addr: '10.0.0.9', port: 7946, status: 'failed' },
      { name: 'first', addr: '10.0.0.9', port: 7946 },
      { name: 'second', addr: '10.0.0.9', port: 7947, status: 'failed' },
    ],
  })
  await using program = start(
    agent,
    save('prometheus-targets.mjs', (code) => replaced(code, '/etc/prometheus/', '')),
  )
  const file = join(folder, 'serf.json')
  await until('the file is written', () => existsSync(file))
  const groups = JSON.parse(readFileSync(file, 'utf8')) as { labels: { node: string } }[]
  expect(groups.map(({ labels }) => labels.node).sort()).toEqual(['first', 'monitor', 'second'])
  expect(program.output.stderr).toBe('')
})

it('with two at once, rolling-restart.mjs waits for each node to be alive with its role, not for both', async () => {
  const tags = { role: 'web' }
  await using agent = await TestAgent.start({ members: ['web-1', 'web-2'].map((name) => ({ name, tags })) })
  const asked = new Set<string>()
  agent.onQuery('restart', ({ node }) => {
    agent.update(node, {})
    asked.add(node)
    return 'ok'
  })
  const edit = (code: string) => replaced(withoutPause(code), 'atOnce = 1', 'atOnce = 2')
  await using program = start(agent, save('rolling-restart.mjs', edit), '2')
  await until('both restart', () => asked.size === 2)
  using lists = requestsOf(agent, 'members-filtered')
  await lists.reaches(3)
  agent.update('web-2', tags)
  agent.fail('web-2')
  await lists.reaches(lists.values.length + 3)
  agent.update('web-1', tags)
  await program.printed('web-1 restarted')
  expect(program.output.stdout).not.toContain('web-2 restarted')
  agent.join({ name: 'web-2', tags })
  expect(await program.ended).toMatchObject({ status: 0, stderr: '' })
})

it("with delivery.md's retry for catching up, a service beside a lone agent ends after its drain", async () => {
  await using agent = await TestAgent.start()
  const retry = replaced(fromPage('delivery.md', /and add `(retry[^`]+)`/), '1_000', '3_600_000')
  const code = `import { retry, takeUntil, tap } from 'rxjs'
    import { createClient } from 'serfx'
    const client = createClient()
    const drain = ({ code }) => setImmediate(() => client.drain().subscribe(() => console.log(code)))
    client
      .gather('flags', undefined, { atLeast: 2 })
      .pipe(tap({ error: drain }), ${retry}, ${fromPage('delivery.md', /After `retry`, add `([^`]+)`/)})
      .subscribe()`
  writeFileSync(join(folder, 'catch-up.mjs'), code)
  await using program = start(agent, 'catch-up.mjs')
  expect(await program.ended).toEqual({ status: 0, stdout: 'TOO_FEW_MEMBERS\n', stderr: '' })
})
