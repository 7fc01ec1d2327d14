import { oneByOne, type Workload } from '../workload'
import { COMMANDS } from './commands'
import { CONNECTIONS } from './connections'
import { MEMBERS } from './members'
import { QUERIES } from './queries'
import { STREAMS } from './streams'
import { TAGS } from './tags'

/** The workloads that must leave nothing behind, by the end of their spec's title. */
export const FINISHED_WORK = { ...COMMANDS, ...QUERIES, ...STREAMS, ...MEMBERS, ...TAGS, ...CONNECTIONS }

export const WORKLOADS: Record<string, Workload> = {
  ...FINISHED_WORK,
  'a program that leaks': ({ client }) => {
    const seen = new Set<string>()
    return oneByOne((name) => {
      seen.add(name)
      client.status$.subscribe()
      return Promise.resolve()
    })
  },
}
