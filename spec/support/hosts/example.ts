import { buildSync } from 'esbuild'
import { join } from 'node:path'
import type { Child } from './child'
import type { Host } from './host'

/** Starts a program of examples/ on a host. It is compiled first, because tsx takes longer to start. */
export function runExample(host: Host, file: string, ...args: string[]): Child {
  const outfile = join(host.folder, `${file}.cjs`)
  const entryPoints = [join(__dirname, '../../../examples', file)]
  buildSync({ entryPoints, outfile, bundle: true, platform: 'node', external: ['serfx', 'rxjs'] })
  return host.run([process.execPath, outfile, ...args])
}
