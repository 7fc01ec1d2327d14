import { buildSync } from 'esbuild'
import { execFile } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { needs } from '../support/run/needs'
import { packedFolder } from '../support/run/packed'

const root = join(__dirname, '../..')
const programs = join(root, 'spec/fixtures/programs')

/** What a program prints where there is no node_modules. */
function outputOf(file: string): Promise<string> {
  const env = { PATH: process.env['PATH'], SERF_EVENT: 'query', SERF_QUERY_NAME: 'upcase' }
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [file], { env }, (_error, stdout, stderr) =>
      resolve(stdout + stderr),
    )
    child.stdin?.end('foo\n')
  })
}

describe('a bundle of esbuild that runs without node_modules', () => {
  let empty: string

  beforeAll(() => {
    empty = mkdtempSync(join(tmpdir(), 'serfx-bundles-'))
    cpSync(programs, packedFolder(), { recursive: true })
  })
  afterAll(() => rmSync(empty, { recursive: true }))

  async function expectBundles(format: 'esm' | 'cjs', expected: Record<string, string>): Promise<void> {
    const extension = format === 'esm' ? 'mjs' : 'cjs'
    const names = Object.keys(expected)
    const { warnings } = buildSync({
      absWorkingDir: packedFolder(),
      entryPoints: names.map((name) => `${name}.mjs`),
      bundle: true,
      platform: 'node',
      format,
      outdir: empty,
      outExtension: { '.js': `.${extension}` },
    })
    expect(warnings).toEqual([])

    const printed = await Promise.all(names.map((name) => outputOf(join(empty, `${name}.${extension}`))))
    expect(Object.fromEntries(names.map((name, index) => [name, printed[index]]))).toEqual(expected)
  }

  const FORMATS = ['esm', 'cjs'] as const
  it.each(FORMATS)('does as %s what the package does', (format) =>
    expectBundles(format, { cluster: 'FOO v1 here\n', raw: 'here\n', handler: 'FOO' }),
  )
  needs('unix').it.each(FORMATS)('runs a job as %s', (format) =>
    expectBundles(format, { job: 'success finished 3 success\n' }),
  )
})
