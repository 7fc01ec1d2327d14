/**
 * The build replaces this file with one that contains the supervisor as a string. So the code below only runs in specs,
 * examples and benchmarks that use the sources.
 */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'

let program: string | undefined

/** `supervisor.ts` with everything that it imports, as JavaScript. */
export function supervisorProgram(): string {
  // A bundle of the sources cannot know where they are, so it must run in the root of the repository.
  const isBundled = typeof __filename === 'undefined' || !__filename.endsWith('supervisor-program.ts')
  const cwd = isBundled ? process.cwd() : join(__dirname, '../..')
  program ??= execFileSync(process.execPath, ['scripts/build-supervisor.mjs'], { cwd, encoding: 'utf8' })
  return program
}
