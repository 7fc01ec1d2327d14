import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { TestAgent } from 'serfx/testing'
import type { Dashboard } from '../../examples/dashboard/server/dashboard'
import { SerfAgent } from '../support/agents/serf-agent'
import { joinAgents, serf } from '../support/agents/serf-command'
import { until } from '../support/time/until'
import { API, CLUSTER, dashboardOf, DB, post, WEB_1, WEB_2 } from './dashboard'

const statusOf = ({ cluster }: Dashboard, node: string) =>
  cluster.state.members.find(({ name }) => name === node)?.status

/** Waits for the first list of the agent. Only the members of a history have no round trip. */
const hasListed = ({ cluster }: Dashboard) =>
  until('the list of members', () => cluster.state.members.some(({ roundTrip }) => roundTrip !== undefined))

const unknownCount = async ({ url }: Dashboard) =>
  /^serf_members_unknown (\d+)$/m.exec(await (await fetch(`${url}metrics`)).text())?.[1]

describe('while the dashboard still shows a member as failed,', () => {
  let agent: TestAgent
  let dashboard: Dashboard
  beforeEach(async () => {
    const neverDelivers = { quiescentPeriod: 600_000, coalescePeriod: 600_000 }
    agent = await TestAgent.start({ members: [{ name: DB, status: 'failed' }], ...neverDelivers })
    dashboard = await dashboardOf(agent, { allow: ['force-leave'] })
    await hasListed(dashboard)
  })
  afterEach(async () => {
    await dashboard.close()
    await agent.stop()
  })

  const forceLeave = (prune: boolean) =>
    post(`${dashboard.url}force-leave`, { node: DB, status: 'failed', prune })

  it.each([
    ['Prune', true],
    ['Force leave', false],
  ])('%s is refused if the agent lists it as alive', async (_button, prune) => {
    const commands: string[] = []
    agent.requests$.subscribe(({ command }) => commands.push(command))
    agent.join({ name: DB })
    const response = await forceLeave(prune)
    expect([response.status, await response.json()]).toEqual([
      409,
      { error: 'It is alive now, so nothing was sent.' },
    ])
    expect(commands).not.toContain('force-leave')
  })

  it('Prune works right after Force leave', async () => {
    expect([(await forceLeave(false)).status, (await forceLeave(true)).status]).toEqual([204, 204])
    expect(agent.members.map(({ name }) => name)).not.toContain(DB)
  })
})

describe('a member that the agent no longer lists', () => {
  let folder: string
  let history: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'serfx-history-'))
    history = join(folder, 'agent.jsonl')
  })
  afterEach(() => {
    jest.restoreAllMocks()
    rmSync(folder, { recursive: true })
  })

  it('is gone if it was turned off and pruned at once, whether or not the dashboard was running', async () => {
    await using agent = await SerfAgent.start({ name: API, profile: 'lan' })
    await using retired = await SerfAgent.start({ name: DB, profile: 'lan' })
    await using running = await dashboardOf(agent)
    await using stopped = await dashboardOf(agent, { history })
    const bothShow = (name: string) =>
      until(`both show ${name}`, () => [running, stopped].every((one) => statusOf(one, name) === 'alive'))
    await bothShow(API)
    await joinAgents(agent, retired)
    await bothShow(DB)
    await stopped.close()

    await retired.stop()
    await serf(agent, 'force-leave', '-prune', DB)
    await until('it is pruned', async () => !(await serf(agent, 'members')).includes(DB))
    await using restarted = await dashboardOf(agent, { history })
    for (const dashboard of [running, restarted]) {
      await until('it is gone', () => statusOf(dashboard, DB) === undefined)
      expect(await unknownCount(dashboard)).toBe('0')
      expect(dashboard.cluster.state.events).toContainEqual(
        expect.objectContaining({ type: 'member-reap', names: [DB] }),
      )
    }
  })

  const PRUNED = `serf: EventMemberReap (forced): ${DB} 10.0.0.3`

  it.each<[string, (agent: TestAgent) => void]>([
    ['it has timed out', () => undefined],
    [
      'it has joined again after a prune, and then timed out',
      (agent) => {
        agent.log(PRUNED, 'info')
        agent.reap(DB)
        agent.join({ name: DB })
      },
    ],
    [
      'a script has only printed a line about a prune',
      (agent) => agent.log(`agent: output:\n[INFO] ${PRUNED}`, 'info'),
    ],
  ])('is unknown if %s', async (_what, prepare) => {
    await using agent = await TestAgent.start(CLUSTER)
    await using stopped = await dashboardOf(agent, { history })
    await hasListed(stopped)
    await stopped.close()
    prepare(agent)
    agent.fail(DB)
    agent.reap(DB)
    await using restarted = await dashboardOf(agent, { history })
    await hasListed(restarted)
    expect([statusOf(restarted, DB), await unknownCount(restarted)]).toEqual(['unknown', '1'])
  })

  it('is gone if the log only shows its prune after the list was read', async () => {
    await using agent = await TestAgent.start(CLUSTER)
    await using dashboard = await dashboardOf(agent)
    await hasListed(dashboard)
    agent.fail(DB)
    await agent.restart()
    await until('it is unknown', () => statusOf(dashboard, DB) === 'unknown')
    // The log only has whole seconds.
    const since = dashboard.cluster.state.members.find(({ name }) => name === DB)?.since ?? NaN
    await until('its status is older than a second', () => Date.now() > since + 1_000)
    agent.log(PRUNED, 'info')
    await until('it is gone', () => statusOf(dashboard, DB) === undefined)
    expect(dashboard.cluster.state.events[0]).toMatchObject({ type: 'member-reap', names: [DB] })
  })

  it.each([
    ['was still listed a minute after', 60_000, 3_600_000],
    ['came back just after', 3_000, 0],
  ])(
    'is unknown after a failover if it %s the new agent had pruned it',
    async (_what, prunedAgo, aliveFor) => {
      await using standby = await TestAgent.start({ name: WEB_1 })
      const start = Date.now()
      const now = jest.spyOn(Date, 'now').mockReturnValue(start - prunedAgo)
      standby.log(PRUNED, 'info')
      // The clock stands still, because the prune seems later by the time that the dashboard needs to read the log.
      now.mockReturnValue(start)
      const since = Date.now() - aliveFor
      writeFileSync(history, JSON.stringify({ name: DB, addr: '10.0.0.3', tags: {}, status: 'alive', since }))
      await using agent = await TestAgent.start(CLUSTER)
      await using dashboard = await dashboardOf([agent, standby], { history })
      await hasListed(dashboard)
      await agent.stop()
      await until('the list of the standby', () => statusOf(dashboard, WEB_2) === 'unknown')
      expect(statusOf(dashboard, DB)).toBe('unknown')
    },
  )
})
