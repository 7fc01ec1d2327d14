import { createClient, SerfError } from 'serfx'
import { SerfAgent } from '../support/agents/serf-agent'
import { observe, type Recording } from '../support/observe/recording'
import { valueOf } from '../support/observe/values'
import { until } from '../support/time/until'
import { needs } from '../support/run/needs'

const RESTARTS = 50
/** How many requests are sent every 10 ms. */
const AT_ONCE = 10

/** What keeps a process alive, counted by kind; the runner's own pipes and timers come and go. */
function sockets(): number {
  return process.getActiveResourcesInfo().filter((kind) => kind.startsWith('TCP')).length
}

// It kills a busy agent. Wine then sometimes keeps that agent's sockets open, so no client can notice the loss.
const { it } = needs('unix')

it('while an agent restarts 50 times, every request ends once, and every stream continues', async () => {
  const socketsBefore = sockets()
  let agent = await SerfAgent.start({ name: 'storm' })
  const { host, port, gossip } = agent
  using client = createClient({ host, port, timeout: 20_000, reconnect: { initialDelay: 10, maxDelay: 100 } })
  // Before there has been a connection, a failed attempt is an error.
  await valueOf(client.members())
  const streams = Array.from({ length: 100 }, (_, index) =>
    observe(client.stream(['user', `user:tag-${index % 20}`])),
  )

  const requests: Recording<unknown>[] = []
  const fire = () => client.event('storm', `${requests.length}`)
  const cheap = [client.members, client.stats, () => client.getCoordinate('storm')]
  const others = [
    fire,
    () => client.membersFiltered({ name: /^st.*/ }),
    () => client.query('ask', '', { timeout: 100 }),
    () => client.tags({ count: `${requests.length}` }),
  ]
  const send = () => {
    const count = requests.length
    const request = count % 10 === 0 ? others[(count / 10) % others.length] : cheap[count % cheap.length]
    if (request) requests.push(observe<unknown>(request()))
  }
  using ticker = setInterval(() => Array.from({ length: AT_ONCE }, send), 10)
  for (let restart = 0; restart < RESTARTS; restart++) {
    // It may have crashed before, as agents do when streams come and go under load.
    await agent.stop().catch(() => undefined)
    agent = await SerfAgent.start({ name: 'storm', port, bindPort: Number(gossip.split(':')[1]) })
    const sent = requests.length
    await until(
      'it answers again',
      () => requests.slice(sent).filter(({ completed }) => completed).length > 100,
    )
  }
  clearInterval(ticker)
  await until('every request has ended', () => requests.every(({ ended }) => ended))
  await until('every stream continues', async () => {
    await valueOf(client.event('storm', 'last'))
    return streams.every(({ values }) => values.at(-1)?.text === 'last')
  })

  const errors = requests.flatMap(({ error }) => error ?? [])
  expect(errors.filter((error) => !(error instanceof SerfError && error.code === 'CONNECTION_LOST'))).toEqual(
    [],
  )
  // Most are reads, which are repeated. What failed was under way in a loss.
  expect(errors.length).toBeLessThan(0.2 * requests.length)
  expect(requests.filter(({ values }) => values.length > 1)).toEqual([])
  for (const { values, error } of streams) {
    const texts = values.map(({ text }) => text).filter((text) => text !== 'last')
    expect(new Set(texts).size).toBe(texts.length)
    expect(error).toBeUndefined()
  }
  client.close()
  await agent.stop().catch(() => undefined)
  await until('no socket is left', () => sockets() <= socketsBefore)
}, 300_000)
