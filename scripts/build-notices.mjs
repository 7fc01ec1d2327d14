// Writes the notices for code that esbuild has copied from other packages into dist/. A spec compares them with
// docs/third-party.md.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Returns a comment for each package that has code in a bundle. Users' bundlers keep comments that begin with `/*!`.
 * @param {import('esbuild').Metafile} metafile
 */
export function noticesFor({ outputs }) {
  const folders = Object.values(outputs)
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .flatMap(([path]) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? [])
  return Array.from(new Set(folders), noticeOf).sort().join('')
}

/** @param {string} folder */
function noticeOf(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const file = readdirSync(folder).find((file) => /^licen[cs]e/i.test(file))
  if (file === undefined) throw new Error(`${name} has no licence file, so it cannot be bundled`)
  const text = readFileSync(join(folder, file), 'utf8').replaceAll('\r\n', '\n').trim()
  // The package already has the long text of the Apache License, as its own LICENSE.
  const notice = license === 'Apache-2.0' ? /^ *(Copyright .+)/m.exec(text)?.[1] : text
  if (notice === undefined) throw new Error(`the licence of ${name} has no copyright line`)
  return `/*! Contains parts of ${name} ${version} (${license}), modified for serfx.\n\n${notice}\n*/\n`
}
