import { readFileSync } from 'node:fs'
import { join, posix } from 'node:path'

const root = join(__dirname, '../..')
const textOf = (page: string) => readFileSync(join(root, page), 'utf8')

/** The pages in the README's table of contents. Those beside the README, such as the changelog, stand by themselves. */
const contents = Array.from(
  textOf('README.md')
    .replace(/^[^]*^## Manual$/m, '')
    .replace(/^[^|].*/gm, '')
    .matchAll(/\[([^\]]+)\]\(([^)]+\/[^)]+)\)/g),
  ([, title = '', page = '']) => ({ title, page }),
)

test.each(contents.map(({ page }, index) => [page, index] as const))(
  '%s ends with links to the previous page, the next one and the contents',
  (page, index) => {
    const link = (title: string, to: string) => `[${title}](${posix.relative(posix.dirname(page), to)})`
    const [previous, next] = [contents[index - 1], contents[index + 1]]
    const links = [
      previous && `Previous: ${link(previous.title, previous.page)}`,
      next && `Next: ${link(next.title, next.page)}`,
      link('Contents', 'README.md#manual'),
    ]
    expect(textOf(page).trimEnd().split('\n').at(-1)).toBe(links.filter(Boolean).join('. '))
  },
)
