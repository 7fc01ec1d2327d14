import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { needs } from '../support/run/needs'
import { temporaryFolder } from '../support/run/run-folder'
import { BUILD_SPEC_TIMEOUT, runToEnd } from '../support/run/run-to-end'

const { describe } = needs('unix')

const root = join(__dirname, '../..')

jest.setTimeout(BUILD_SPEC_TIMEOUT)

/** What a virus scanner can cause on Windows. */
const NO_RENAME = `
  const fs = require('node:fs')
  const fail = () => { throw Object.assign(new Error('EPERM: operation not permitted, rename'), { code: 'EPERM' }) }
  fs.renameSync = fs.rename = fs.promises.rename = fail
  require('node:module').syncBuiltinESMExports()`

describe('the build', () => {
  let clone: string
  const build = (...flags: string[]) =>
    runToEnd(process.execPath, [...flags, 'scripts/build.mjs'], { cwd: clone })

  beforeEach(() => {
    clone = temporaryFolder('serfx-build-')
    for (const source of ['lib', 'scripts', 'package.json', 'tsconfig.json', 'tsconfig.build.json'])
      cpSync(join(root, source), join(clone, source), { recursive: true })
    symlinkSync(join(root, 'node_modules'), join(clone, 'node_modules'))
    mkdirSync(join(clone, 'dist'))
    writeFileSync(join(clone, 'dist/old.js'), '')
  })

  afterEach(() => rmSync(clone, { recursive: true, maxRetries: 10 }))

  it('replaces dist even if nothing can be renamed', () => {
    writeFileSync(join(clone, 'no-rename.cjs'), NO_RENAME)
    expect(build('--require', './no-rename.cjs')).toMatchObject({ status: 0, stderr: '' })
    const files = ['index.js', 'module/jobs/index.mjs', 'old.js']
    expect(files.map((file) => existsSync(join(clone, 'dist', file)))).toEqual([true, true, false])
    expect(readdirSync(clone).filter((name) => name.startsWith('.dist-'))).toEqual([])
  })

  it('leaves the old dist if it fails', () => {
    writeFileSync(join(clone, 'lib/index.ts'), "export const port: number = 'text'")
    expect(build()).toMatchObject({ status: 1, stdout: expect.stringContaining('TS2322') })
    expect(readdirSync(join(clone, 'dist'))).toEqual(['old.js'])
  })
})
