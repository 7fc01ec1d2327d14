/** serfx as most programs use it: over `createClient`. */
import { report, task } from '../measure.mjs'
import { client } from './connected-client.mjs'
import { workloadsOf } from './serfx-workloads.mjs'

await report(workloadsOf(client)[task.workload]())
