import { setTimeout as sleep } from 'node:timers/promises'
import { runInThisContext } from 'node:vm'
import { concatMap, map } from 'rxjs'
import { type Client, createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { fromPage } from '../support/hosts/manual'
import { observe } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'

/** Waits in small steps, because no client can reconnect while a busy machine lets this process stand still. */
async function waitASecond(): Promise<void> {
  for (let step = 0; step < 50; step++) await sleep(20)
}

/** Calls the methods that the list of differences names, in its order, and waits where it says so. */
async function followAdvice(agent: TestAgent): Promise<void> {
  const advice = fromPage('testing-cluster.md', /does not repeat `member-join`\.\*\* (.+?) \* /)
  for (const step of advice.match(/(?<=`)\w+\([^`]*\)(?=`)|wait a second/g) ?? [])
    if (step === 'wait a second') await waitASecond()
    else await (runInThisContext(`(agent) => agent.${step}`) as (agent: TestAgent) => unknown)(agent)
}

const namesOfJoins = (client: Client) =>
  client.stream('member-join').pipe(
    concatMap(({ members }) => members),
    map(({ name }) => name),
  )

/** Restarts an agent five times in this way, and returns the members that a client sees joining each time. */
async function joinsAfter(restart: (agent: TestAgent) => Promise<void>): Promise<string[][]> {
  await using agent = await TestAgent.start({ members: [{ name: 'db-1' }, { name: 'db-2' }] })
  using client = createClient({ host: agent.host, port: agent.port, authKey: '' })
  using joins = observe(namesOfJoins(client))
  const rounds: string[][] = []
  await agent.streaming('member-join')
  // One round could pass by luck: a client that reconnects quickly gets the events even without `streaming`.
  for (let round = 1; round <= 5; round++) {
    await restart(agent)
    await agent.streaming('member-join')
    agent.join({ name: `marker-${round}` })
    await joins.find('the end of the round', (name) => name === `marker-${round}`)
    rounds.push(joins.values.splice(0).filter((name) => !name.startsWith('marker')))
  }
  return rounds
}

it('a TestAgent repeats no member-join after a plain restart', async () => {
  expect(await joinsAfter((agent) => agent.restart())).toEqual(Array(5).fill([]))
})

it("with the manual's advice, a TestAgent repeats member-join after each restart", async () => {
  expect(await joinsAfter(followAdvice)).toEqual(Array(5).fill(['db-1', 'db-2']))
})

/** Follows the advice once, for a service with two clients. Returns the members that its stream sees joining. */
async function joinsBesideAFollower(): Promise<string[]> {
  await using agent = await TestAgent.start({ members: [{ name: 'db-1' }] })
  const options = { host: agent.host, port: agent.port, authKey: '' }
  using client = createClient(options)
  using joins = observe(namesOfJoins(client))
  await agent.streaming('member-join')
  using follower = createClient(options)
  using maps = observe(follower.membership())
  await maps.find('the first map')

  await followAdvice(agent)
  // The agent replies to this command after it has resumed the stream.
  await valueOf(client.stats())
  agent.join({ name: 'marker' })
  await joins.find('the marker', (name) => name === 'marker')
  return joins.values.filter((name) => name !== 'marker')
}

it('the advice also holds if a second client follows the members', async () => {
  // `streaming` resolves for whichever client reconnects first, so one run could pass by luck.
  const runs = await Promise.all(Array.from({ length: 15 }, joinsBesideAFollower))
  expect(runs).toEqual(Array(15).fill(['db-1']))
})
