/**
 * The supervisor gets its job in environment variables. Other users can read the arguments of a process, but not its
 * environment.
 */
import type { Job } from './job-options'

/** A supervisor has the variables `SERFX_SUPERVISOR_0`, `SERFX_SUPERVISOR_1` and so on. Its command does not. */
export const INPUT_PREFIX = 'SERFX_SUPERVISOR_'

/** Linux allows 128 KiB for each variable (execve(2), `MAX_ARG_STRLEN`), and a character has up to 4 bytes. */
const PART = /.{1,32000}/gsu

export function packJob(job: Job): Record<string, string> {
  const parts = JSON.stringify(job).match(PART) ?? []
  return Object.fromEntries(parts.map((part, index) => [`${INPUT_PREFIX}${index}`, part]))
}

export function unpackJob(variables: NodeJS.ProcessEnv): Job {
  const names = Object.keys(variables).filter((name) => name.startsWith(INPUT_PREFIX))
  return JSON.parse(names.map((_, index) => variables[`${INPUT_PREFIX}${index}`]).join('')) as Job
}
