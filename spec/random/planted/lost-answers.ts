/** Plants a fault that the random sequences must find: the agent confirms each answer, but none reaches the asker. */
import { PendingQuery } from '../../../lib/testing/cluster/pending-query'

PendingQuery.prototype.respond = (): undefined => undefined
