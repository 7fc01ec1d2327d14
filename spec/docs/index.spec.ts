import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pages } from '../support/run/snippets'

const root = join(__dirname, '../..')

test.each([
  ['README.md', (page: string) => `* [${titleOf(page)}](${page})`],
  ['typedoc.json', (page: string) => `"${page}"`],
])('%s lists every page', (file, entryOf) => {
  const text = readFileSync(join(root, file), 'utf8')
  const entries = pages(root)
    .filter((page) => page !== 'README.md')
    .map(entryOf)
  expect(entries.filter((entry) => !text.includes(entry))).toEqual([])
})

function titleOf(page: string): string | undefined {
  return /^# (.+)/.exec(readFileSync(join(root, page), 'utf8'))?.[1]
}
