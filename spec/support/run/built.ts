/**
 * Import this if a spec uses dist/, also through another process. It builds the package if a source is newer. That
 * happens at the import, so that it does not count towards the timeout of a test.
 */
import { readdirSync, statSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { isInJest, oncePerRun } from './run-folder'
import { runToEnd } from './run-to-end'

const root = join(__dirname, '../../..')
/** Everything that dist/ is made of. */
const SOURCES = [
  'lib',
  'scripts',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.build.json',
]

// The benchmarks use some of these files too, and their scripts build first.
if (isInJest()) oncePerRun('build', buildIfOutdated)

function buildIfOutdated(): void {
  const entry = join(root, 'dist/index.js')
  const builtAt = statSync(entry, { throwIfNoEntry: false })?.mtimeMs ?? 0
  if (SOURCES.every((source) => changedAt(join(root, source)) <= builtAt)) return
  const began = new Date()
  const { status, stdout, stderr } = runToEnd(process.execPath, ['scripts/build.mjs'], { cwd: root })
  if (status !== 0) throw new Error(stdout + stderr)
  // A file that was saved during the build must count as newer.
  utimesSync(entry, began, began)
}

/** When the file, or anything in the folder, was last changed. */
function changedAt(path: string): number {
  const stats = statSync(path)
  const files = stats.isDirectory() ? readdirSync(path) : []
  return Math.max(stats.mtimeMs, ...files.map((file) => changedAt(join(path, file))))
}
