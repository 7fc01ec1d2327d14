import assert from 'node:assert/strict'
import { byName, oneByOne, type Workload } from '../workload'
import { COMMANDS } from './commands'
import { CONNECTIONS } from './connections'
import { MEMBERS } from './members'
import { QUERIES } from './queries'
import { STREAMS } from './streams'
import { TAGS } from './tags'

/** Each row becomes a spec: what a client must not keep, and the workloads that could leave it behind. */
export const GROUPS: [finishedWork: string, workloads: Record<string, Workload>][] = [
  ['commands that succeed, fail, time out or are given up', COMMANDS],
  ['queries that it has sent or received', QUERIES],
  ['the earlier subscribers and values of streams and monitors', STREAMS],
  ['the subscribers of membership, host names and reaped members', MEMBERS],
  ['a keepTags that has ended, or its earlier tags', TAGS],
  ['earlier connections, and a closed client is collected', CONNECTIONS],
]

/** This one checks the measurement itself. */
export const LEAKING = {
  'a program that leaks': ({ client }) => {
    const seen = new Set<string>()
    return oneByOne((name) => {
      seen.add(name)
      client.status$.subscribe()
      return Promise.resolve()
    })
  },
} satisfies Record<string, Workload>

const WORKLOADS = byName([...GROUPS.map(([, workloads]) => workloads), LEAKING])

export const workloadNamed = (name: string): Workload =>
  WORKLOADS.get(name) ?? assert.fail(`there is no workload "${name}"`)
