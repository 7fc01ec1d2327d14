const SYSTEMS = {
  /** /proc, namespaces, addresses such as 127.0.0.2, and programs such as `timeout`, `setsid` and `flock`. */
  linux: process.platform === 'linux',
  /** Linux or macOS: `sh` and its tools, signals, file modes, symbolic links and devices. */
  unix: process.platform !== 'win32',
}

const skipped = {
  it: Object.assign(it.skip.bind(undefined), { each: it.skip.each, concurrent: it.concurrent.skip }),
  describe: describe.skip,
}

/**
 * `it` and `describe` for specs that need a system. Elsewhere they count as skipped.
 * @example
 * needs('unix').it('ends at SIGTERM', …)
 * const { it, describe } = needs('linux') // for a whole file
 */
export function needs(system: keyof typeof SYSTEMS): { it: jest.It; describe: jest.Describe } {
  return SYSTEMS[system] ? { it, describe } : skipped
}
