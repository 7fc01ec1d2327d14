import { execFileSync } from 'node:child_process'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { installPackage } from './packed'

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

/**
 * Runs before all specs. Some of them use the package as users get it, so this builds it if a source is newer, and
 * installs it once.
 */
export default function setup(): void {
  const builtAt = statSync(join(root, 'dist/index.js'), { throwIfNoEntry: false })?.mtimeMs ?? 0
  if (SOURCES.some((source) => changedAt(join(root, source)) > builtAt))
    execFileSync(process.execPath, ['scripts/build.mjs'], { cwd: root, stdio: 'inherit' })
  installPackage(root)
}

/** When the file, or anything in the folder, was last changed. */
function changedAt(path: string): number {
  const stats = statSync(path)
  const files = stats.isDirectory() ? readdirSync(path) : []
  return Math.max(stats.mtimeMs, ...files.map((file) => changedAt(join(path, file))))
}
