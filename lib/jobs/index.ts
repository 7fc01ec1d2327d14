/**
 * Commands that outlive the handler that starts them. Start with {@link AsyncJob}. This entry loads only Node's own
 * modules, until you call `watch()`, which needs RxJS.
 * @module serfx/jobs
 */
export { AsyncJob } from './async-job'
export { jobControl } from './job-control'

export type { JobResult } from './async-job'
export type { AsyncJobOptions } from './job-options'
export type { JobState, JobStatus } from './job-state'
