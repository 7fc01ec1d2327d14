import './built'
import { buildSync } from 'esbuild'
import { execFileSync } from 'node:child_process'
import { join, resolve } from 'node:path'
import type { AsyncJobOptions } from 'serfx/jobs'

export const FIXTURES = resolve('spec/fixtures/jobs')

/** Bundles the built entry into one file that works in any folder. Also gives what it imports. */
export function buildEntry(folder: string): { file: string; loads: string[] } {
  const file = join(folder, 'jobs.cjs')
  const { metafile } = buildSync({
    entryPoints: ['dist/jobs/index.js'],
    bundle: true,
    platform: 'node',
    target: 'node26',
    external: ['rxjs'],
    outfile: file,
    metafile: true,
  })
  const imports = Object.values(metafile.outputs).flatMap((output) => output.imports)
  return { file, loads: imports.map((found) => found.path) }
}

/** Runs steps of a job in a separate process and waits for its end. Gives what each step returned. */
export function elsewhere(entry: string, options: AsyncJobOptions, ...steps: string[]): string[] {
  const args = [join(FIXTURES, 'steps.cjs'), entry, JSON.stringify(options), ...steps]
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as string[]
}
