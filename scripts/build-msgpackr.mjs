// Copies the parts of msgpackr that serfx uses into dist/. As a dependency, msgpackr would also install its native
// part, which serfx never calls. Package managers warn of the install script of that part, and pnpm fails.
import { build } from 'esbuild'
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import { noticesFor } from './build-notices.mjs'

const folder = dirname(dirname(createRequire(import.meta.url).resolve('msgpackr')))

/**
 * The code of msgpackr that takes the place of the module `lib/protocol/msgpackr`, below msgpackr's licence.
 * @param {'cjs' | 'esm'} format
 */
async function bundled(format) {
  const { outputFiles, metafile } = await build({
    stdin: { contents: `export { addExtension, Packr } from './pack.js'`, resolveDir: folder },
    bundle: true,
    platform: 'node',
    format,
    target: 'node26',
    minify: true,
    // With `Function`, msgpackr would compile code for some records at run time.
    define: { Function: 'undefined' },
    metafile: true,
    write: false,
  })
  return noticesFor(metafile) + (outputFiles[0]?.text ?? '')
}

/** @param {string} file Of the CommonJS build. */
export async function bundleMsgpackr(file) {
  writeFileSync(file, await bundled('cjs'))
}

/**
 * The same for the build of ES modules.
 * @type {import('esbuild').Plugin}
 */
export const msgpackrInside = {
  name: 'msgpackr-inside',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /\/msgpackr$/ }, ({ path }) => ({ path, namespace: 'msgpackr' }))
    onLoad({ filter: /./, namespace: 'msgpackr' }, async () => ({ contents: await bundled('esm') }))
  },
}
