/**
 * A TestAgent in a process of its own, which sends its port to the parent process. Arguments: how many other members it
 * has, how many of them change each second, and the filter of a script that it reports.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { TestAgent } from 'serfx/testing'

const [count = 1, changesPerSecond = 0] = process.argv.slice(2).map(Number)
const script = process.argv[4]
const tags = { role: 'web', zone: 'zone-1', version: '0' }

void TestAgent.start({
  members: Array.from({ length: count }, (_, index) => ({ name: `node-${index}`, tags })),
  quiescentPeriod: 1_000, // Like a real agent, it sends the changes of a second in one event.
}).then((agent) => {
  // The answers to the query `trickle` are spread over as many ms as its payload says.
  agent.onQuery('trickle', ({ text }) => wait(Math.random() * Number(text), 'done'))
  if (script) agent.faults.every('stats').reply({ error: '', body: { event_handlers: { [script]: 'true' } } })
  const start = performance.now()
  let changes = 0
  setInterval(() => {
    for (; changes < ((performance.now() - start) / 1_000) * changesPerSecond; changes++) {
      agent.update(`node-${changes % count}`, { ...tags, version: String(changes) })
    }
  }, 10)
  process.send?.(agent.port)
})
