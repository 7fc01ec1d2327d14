import { oneByOne, type Workload } from '../workload'
import { COMMANDS } from './commands'
import { CONNECTIONS } from './connections'
import { MEMBERS } from './members'
import { QUERIES } from './queries'
import { STREAMS } from './streams'
import { TAGS } from './tags'

export const WORKLOADS: Record<string, Workload> = {
  ...COMMANDS,
  ...QUERIES,
  ...STREAMS,
  ...MEMBERS,
  ...TAGS,
  ...CONNECTIONS,
  'a program that leaks': ({ client }) => {
    const seen = new Set<string>()
    return oneByOne((name) => {
      seen.add(name)
      client.status$.subscribe()
      return Promise.resolve()
    })
  },
}
