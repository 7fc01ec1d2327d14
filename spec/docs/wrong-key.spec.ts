import { SerfAgent } from '../support/agents/serf-agent'
import { fromManual } from '../support/hosts/manual'
import { save, start } from '../support/run/manual-program'
import { until } from '../support/time/until'

const PROGRAMS = {
  'the retry of a command': () => fromManual('retry-if-not-sent.mjs'),
  'the stream that catches errors': () => `await import('./${save('in-order.mjs')}')`,
}

// errors.md advises these two programs instead of a bare `retry()`, which would never end.
describe.each(Object.entries(PROGRAMS))('%s', (_, code) => {
  it.each([
    ['a wrong key', 'old', /invalid authentication token/i],
    ['no key', '', /authentication required/i],
  ])('ends with the reason if it has %s', async (_, key, reason) => {
    await using agent = await SerfAgent.start({ authKey: 'new' })
    const withKey = `process.env.SERF_RPC_AUTH = '${key}'\n${code()}`
    await using program = start(agent, '--input-type=module', '--eval', withKey)
    await until('the end of the program', () => program.child.exitCode !== null, 50_000)
    expect(await program.ended).toEqual({ status: 1, stdout: '', stderr: expect.stringMatching(reason) })
  })
})
