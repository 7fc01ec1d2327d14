import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pages } from '../support/run/snippets'

const root = join(__dirname, '../..')
const read = (file: string) => readFileSync(join(root, file), 'utf8')
const contents = /^## Manual\n\n((?:\|.*\n)+)/m.exec(read('README.md'))?.[1] ?? ''

test.each([
  ['README.md', contents, (page: string) => `[${titleOf(page)}](${page})`],
  ['typedoc.json', read('typedoc.json'), (page: string) => `"${page}"`],
])('%s lists every page', (_, text, entryOf) => {
  const entries = pages(root)
    .filter((page) => page !== 'README.md')
    .map(entryOf)
  expect(entries.filter((entry) => !text.includes(entry))).toEqual([])
})

function titleOf(page: string): string | undefined {
  return /^# (.+)/.exec(read(page))?.[1]
}
