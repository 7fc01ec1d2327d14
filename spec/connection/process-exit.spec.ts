import { join } from 'node:path'
import { TestAgent } from 'serfx/testing'
import { scriptFolder } from '../support/run/packed'
import { runScript } from '../support/run/run-script'

describe('a process with a connection ends by itself', () => {
  let script: string
  beforeAll(() => {
    script = join(scriptFolder('connection'), 'scene.cjs')
  })

  it.each([
    ['cold', 'nothing'],
    ['closed', 'closed'],
    ['block', 'none'],
    ['pending', 'none,CLOSED,CLOSED,CLOSED'],
    ['unsubscribed', 'unsubscribed'],
    ['timed-out', 'TIMEOUT'],
    ['refused', 'ECONNREFUSED'],
    ['ended', 'CONNECTION_LOST'],
    ['dialling', 'given up'],
    ['taken', 'taken'],
  ])('%s', async (scene, seen) => {
    await using agent = await TestAgent.start()
    agent.faults.every('members').silence()
    agent.faults.every('leave').drop('fin')
    if (scene === 'taken') void agent.streaming().then(() => agent.userEvent('deploy'))
    const { status, stdout, stderr } = await runScript(
      script,
      { env: { SCENE: scene, PORT: `${agent.port}` } },
      50_000,
    )
    expect({ status, stdout: stdout.toString() }).toEqual({ status: 0, stdout: seen })
    expect(stderr).toMatch(scene === 'cold' ? /nobody has subscribed/ : /^$/)
  })
})
