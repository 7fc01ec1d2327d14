/** serfx without `parse`: the subscriber calls `JSON.parse` and the schema itself. */
import { report } from '../measure.mjs'
import { client } from './connected-client.mjs'
import { Page } from './schema.mjs'
import { workloadsOf } from './serfx-workloads.mjs'

await report(workloadsOf(client, ({ text }) => Page.parse(JSON.parse(text))).stream())
