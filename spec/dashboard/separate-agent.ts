import '../support/run/built'
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import type { TestAgentOptions } from 'serfx/testing'

/** Starts a `TestAgent` in a process of its own, so that a dashboard stays connected while this one is blocked. */
export async function startSeparateAgent(options: TestAgentOptions) {
  const child = fork(join(__dirname, '../fixtures/dashboard/agent.mjs'), { execArgv: [] })
  const exited = once(child, 'exit')
  const address = await new Promise<{ host: string; port: number }>((resolve, reject) => {
    child
      .once('message', resolve)
      .once('exit', (status) => reject(new Error(`the agent has ended with ${status}`)))
    child.send(options)
  })
  return {
    ...address,
    /** Makes these members fail, all in one event. */
    fail: (...names: string[]) => void child.send(names),
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL')
      await exited
    },
  }
}
