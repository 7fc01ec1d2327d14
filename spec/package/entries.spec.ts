import { execFile } from 'node:child_process'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { packedFolder, packListing } from '../support/run/packed'

const run = promisify(execFile)
const entries = ['serfx', 'serfx/handler', 'serfx/jobs', 'serfx/testing']

async function inPackedFolder(file: string, code: string): Promise<unknown> {
  const path = join(packedFolder(), file)
  writeFileSync(path, code)
  const { stdout, stderr } = await run(process.execPath, [path])
  expect(stderr).toBe('')
  return JSON.parse(stdout) as unknown
}

describe.each(entries)('%s as it is packed', (entry) => {
  const file = entry.replace('/', '-')

  it('loads what it may', async () => {
    // The names of the packages whose files are loaded.
    const code = `
      require('${entry}')
      const { sep } = require('node:path')
      const paths = Object.keys(require.cache).map((path) => path.replaceAll(sep, '/'))
      const names = paths.map((path) => path.split('/node_modules/')[1]?.split('/')[0])
      console.log(JSON.stringify([...new Set(names)].filter(Boolean)))`
    const loaded = (await inPackedFolder(`${file}-loads.cjs`, code)) as string[]
    const allowed = entry === 'serfx' || entry === 'serfx/testing' ? ['serfx', 'rxjs'] : ['serfx']
    expect(loaded).toContain('serfx')
    expect(loaded.filter((name) => !allowed.includes(name))).toEqual([])
  })
})

it('has one file of declarations an entry, and each declaration the one comment that is its own', () => {
  const dist = join(packedFolder(), 'node_modules/serfx/dist')
  const files = readdirSync(dist, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.d.ts'),
  )
  expect(files.sort()).toEqual(['handler', '', 'jobs', 'testing'].map((entry) => join(entry, 'index.d.ts')))
  for (const file of files) {
    const text = readFileSync(join(dist, file), 'utf8')
    // The comment of a whole file would stand before that of its first declaration.
    expect(text).not.toMatch(/\*\/\s*\/\*\*/)
    // The package has no other declarations to refer to.
    expect(text).not.toMatch(/from '\./)
  }
})

it('is light, with both builds and the manual: under 400 kB to fetch, under 1.3 MB to keep', () => {
  const folder = join(packedFolder(), 'node_modules/serfx')
  const sizes = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => {
    const stats = statSync(join(folder, name))
    return stats.isFile() ? stats.size : 0
  })
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(1_300_000)
  expect(packListing().size).toBeLessThan(400_000)
})
