import type { Child } from '../support/hosts/child'
import { agentOf, startCluster } from '../support/hosts/cluster'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { fromManual, replaced, runFromManual } from '../support/hosts/manual'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

const RUN = 'sending the report'
const WORK = `async () => console.log('${RUN}')`

/** Starts answer-once.mjs with this function as `sendReport`, and waits until it answers. */
async function answerOnce(host: Host, work = WORK): Promise<Child> {
  const program = host.node(replaced(fromManual('answer-once.mjs'), WORK, work))
  await eventually(async () => {
    const lines = await host.serf('query', '-timeout=1s', 'send-report').succeeded()
    expect(lines.join()).toContain('failed: send an id')
  })
  return program
}

const askWithAnId = (asker: Host, worker: Host, ...args: string[]): Child =>
  runFromManual(asker, 'ask-with-an-id.mjs', args, { edit: (code) => replaced(code, 'web-1', worker.name) })

/** Waits until this host's agent has received the query two more times. */
function untilAskedTwice(host: Host): Promise<void> {
  const count = () => agentOf(host).lines.filter((line) => line.endsWith('query: send-report')).length
  const before = count()
  return eventually(() => expect(count()).toBeGreaterThanOrEqual(before + 2))
}

/** Ends the program, so that its output is complete, and counts how often it has begun the work. */
async function runsOf(program: Child): Promise<number> {
  program.signal('SIGTERM')
  await program.ended()
  return program.lines.filter((line) => line === RUN).length
}

it.concurrent('answer-once.mjs works once if its acks and answers get lost', async () => {
  // Probes through the third host keep the worker alive for the asker.
  await using network = await startCluster(3)
  const [asker, worker] = [network.host(1), network.host(2)]
  const answering = await answerOnce(worker)

  await asker.losePackets(100, worker)
  const asking = askWithAnId(asker, worker)
  await untilAskedTwice(worker)
  await asker.losePackets(0)

  expect(await asking.succeeded()).toEqual([expect.stringMatching(/^id: /), 'ok'])
  expect(await runsOf(answering)).toBe(1)
})

it.concurrent('answer-once.mjs works once if the work outlasts a try', async () => {
  await using network = await startCluster(2)
  const [asker, worker] = [network.host(1), network.host(2)]
  const untilSignal = `() => new Promise((resolve) => { process.on('SIGHUP', resolve); console.log('${RUN}') })`
  const answering = await answerOnce(worker, untilSignal)

  const asking = askWithAnId(asker, worker)
  await untilAskedTwice(worker)
  await answering.printed(RUN)
  answering.signal('SIGHUP')

  expect(await asking.succeeded()).toContain('ok')
  expect(await runsOf(answering)).toBe(1)
})

it.concurrent.each([
  ['succeeds', WORK, 0, /^ok$/],
  ['throws at once', `() => { console.log('${RUN}'); throw new Error('full') }`, 1, /^failed: Error: full$/],
  ['has a long error', `async () => { console.log('${RUN}'); throw '€'.repeat(5_000) }`, 1, /^failed: €+$/],
])('work that %s runs again for a new id, but not for the printed one', async (_, work, status, answer) => {
  await using network = await startCluster(2)
  const [asker, worker] = [network.host(1), network.host(2)]
  const answering = await answerOnce(worker, work)
  async function ask(...args: string[]): Promise<string> {
    const asking = askWithAnId(asker, worker, ...args)
    expect(await asking.ended()).toBe(status)
    const [idLine = '', text] = asking.lines
    expect(text).toMatch(answer)
    return idLine.replace('id: ', '')
  }

  const id = await ask()
  expect(await ask(id)).toBe(id)
  expect(await ask()).not.toBe(id)
  expect(await runsOf(answering)).toBe(2)
})
