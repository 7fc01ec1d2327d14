import { runInThisContext } from 'node:vm'
import { concatMap, map } from 'rxjs'
import { createClient } from 'serfx'
import { TestAgent } from 'serfx/testing'
import { fromPage } from '../support/hosts/manual'
import { observe } from '../support/observe/recording'

/** Calls the methods that the list of differences names, in its order. */
async function followAdvice(agent: TestAgent): Promise<void> {
  const advice = fromPage('testing-cluster.md', /does not repeat `member-join`\.\*\* (.+?) \* /)
  for (const call of advice.match(/(?<=`)\w+\([^`]*\)(?=`)/g) ?? [])
    await (runInThisContext(`(agent) => agent.${call}`) as (agent: TestAgent) => unknown)(agent)
}

/** Restarts an agent five times in this way, and returns the members that a client sees joining each time. */
async function joinsAfter(restart: (agent: TestAgent) => Promise<void>): Promise<string[][]> {
  await using agent = await TestAgent.start({ members: [{ name: 'db-1' }, { name: 'db-2' }] })
  using client = createClient({ host: agent.host, port: agent.port, authKey: '' })
  using joins = observe(
    client.stream('member-join').pipe(
      concatMap(({ members }) => members),
      map(({ name }) => name),
    ),
  )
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
