import { rmSync } from 'node:fs'

/**
 * Deletes a file or a folder, if it exists. It asks Node to retry, because on Windows a virus scanner may have a new
 * file open.
 * @param {string} path
 */
export function remove(path) {
  // Node ignores `maxRetries` without `recursive` (its documentation of `fs.rmSync`).
  rmSync(path, { recursive: true, force: true, maxRetries: 10 })
}
