import { readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { packedFolder } from '../support/run/packed'

const root = join(__dirname, '../..')
const shipped = join(packedFolder(), 'node_modules/serfx')
const page = readFileSync(join(shipped, 'docs/third-party.md'), 'utf8')

/** The notices that the build writes for each package that it copies (scripts/build-notices.mjs). */
const copies = readdirSync(shipped, { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.m?js$/.test(file))
  .map((file) => file.replaceAll(sep, '/'))
  .flatMap((file) =>
    Array.from(
      readFileSync(join(shipped, file), 'utf8').matchAll(
        /Contains parts of (\S+) \S+ \((.+?)\).*([^]+?)\*\//g,
      ),
      ([, name = '', licence = '', notice = '']) => ({ name, licence, notice, file }),
    ),
  )

const oneLine = (text: string) => text.replace(/\s+/g, ' ').trim()

it('the page on third-party code lists each copy in the package, with its licence and its place', () => {
  const listed = Array.from(page.matchAll(/^\| `(.+?)` \| (.+?) \| (.+?) \|/gm)).flatMap(
    ([, name, licence, places = '']) => places.split(', ').map((place) => `${name} ${licence} ${place}`),
  )
  // The names of the files in dist/module change with their content.
  const found = copies.map(
    ({ name, licence, file }) => `${name} ${licence} \`${file.replace(/(?<=^dist\/module\/).+/, '')}\``,
  )
  expect(listed.sort()).toEqual(found.sort())
})

it.each(copies)('the page has the notice of $name in $file', ({ notice }) => {
  expect(notice).toContain('Copyright')
  for (const paragraph of notice.split('\n\n')) expect(oneLine(page)).toContain(oneLine(paragraph))
})

it('the package has the text of the Apache License, to which the notices refer', () => {
  expect(oneLine(readFileSync(join(shipped, 'LICENSE'), 'utf8'))).toMatch(/^Apache License Version 2\.0/)
})

it('each week, Dependabot looks at every library that is copied into the package', () => {
  const rules = readFileSync(join(root, '.github/dependabot.yml'), 'utf8').split('- package-ecosystem:')
  const weekly = rules.find((rule) => rule.includes('interval: weekly')) ?? ''
  const watched = Array.from(weekly.matchAll(/dependency-name: (\S+)/g), ([, name]) => name)
  expect(new Set(watched)).toEqual(new Set(copies.map(({ name }) => name)))
})
