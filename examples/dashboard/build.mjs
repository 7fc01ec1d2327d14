// Builds the server in one file, the page, and the licences of what is inside, into dist/ or the folder that is given.
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'

const HERE = import.meta.dirname
const ROOT = join(HERE, '../..')
const DIST = process.argv[2] ?? join(HERE, 'dist')

const shared = {
  absWorkingDir: ROOT,
  bundle: true,
  minifyWhitespace: true,
  metafile: true,
  logLevel: 'warning',
}
const server = await build({
  ...shared,
  entryPoints: { 'serfx-dashboard': join(HERE, 'server/main.ts') },
  outdir: DIST,
  // It has the paths by which the sources find serfx.
  tsconfig: join(ROOT, 'tsconfig.json'),
  platform: 'node',
  target: 'node26',
  // An optional package of msgpackr.
  external: ['msgpackr-extract'],
})
const page = await build({
  ...shared,
  entryPoints: ['main.ts', 'main.css'].map((file) => join(HERE, 'page', file)),
  outdir: join(DIST, 'page'),
  format: 'esm',
  target: 'es2022',
})
for (const file of ['index.html', 'icon.svg'])
  copyFileSync(join(HERE, 'page', file), join(DIST, 'page', file))

const inputs = Object.keys({ ...server.metafile.inputs, ...page.metafile.inputs })
const packages = new Set(
  inputs.map((input) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0]).filter(Boolean),
)
const licences = [...packages].sort().map((folder) => {
  const file = readdirSync(join(ROOT, folder)).find((name) => /^licen[cs]e/i.test(name))
  if (!file) throw new Error(`${folder} has no file with its licence`)
  return `${folder.replace(/^.*node_modules\//, '')}\n\n${readFileSync(join(ROOT, folder, file), 'utf8').trim()}\n`
})
writeFileSync(join(DIST, 'LICENSES.txt'), licences.join(`\n${'-'.repeat(80)}\n\n`))
