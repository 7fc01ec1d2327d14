import type { SpawnSyncOptions, SpawnSyncReturns } from 'node:child_process'
import { spawnSync } from 'cross-spawn'

/** How long a build, npm or a whole jest may take. A busy machine needs minutes, so only a hang reaches this. */
export const BUILD_DEADLINE = 600_000
/** For jest. It is longer than `BUILD_DEADLINE`, so that a failure says which program has hung. */
export const BUILD_SPEC_TIMEOUT = 900_000

/** Runs a program, and returns its status and output. Throws if it does not start, hangs, or is ended by a signal. */
export function runToEnd(
  program: string,
  args: readonly string[],
  { timeout = BUILD_DEADLINE, ...options }: Pick<SpawnSyncOptions, 'cwd' | 'env' | 'timeout'> = {},
): SpawnSyncReturns<string> {
  // With SIGTERM, Node would wait forever for a program that handles it.
  const result = spawnSync(program, args, { ...options, timeout, killSignal: 'SIGKILL', encoding: 'utf8' })
  const { error, signal, stdout, stderr } = result
  const ended = (how: string) =>
    new Error(`${program} ${args.join(' ')} was ended ${how}:\n${stdout}${stderr}`)
  if (error) throw 'code' in error && error.code === 'ETIMEDOUT' ? ended(`after ${timeout} ms`) : error
  if (signal) throw ended(`by ${signal}`)
  return result
}
