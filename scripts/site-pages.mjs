// A plugin for typedoc that lists the pages of the manual under their first heading instead of the name of the file.
import { resolve } from 'node:path'
import { Converter } from 'typedoc'

const ROOT = resolve(import.meta.dirname, '..')

/** @param {import('typedoc').Application} application */
export function load({ converter }) {
  converter.on(Converter.EVENT_CREATE_DOCUMENT, (_context, page) => {
    const title = /^# (.+)\n/.exec(page.content[0]?.text ?? '')?.[1]
    if (title === undefined) throw new Error(`${page.name}: the page must begin with a heading of plain text`)
    const path = page.project.files.getReflectionPath(page) ?? ''
    const isManual = /^(docs\/[^/]+|examples\/.+|CHANGELOG)\.md$/.test(path.slice(ROOT.length + 1))
    page.name = title
    page.content = withPlainHeadings(page.content)
    page.frontmatter['group'] = isManual ? 'Manual' : 'Inside'
  })
}

/**
 * typedoc leaves code out of the anchor of a heading, and GitHub does not. So code in a heading becomes text.
 * @param {import('typedoc').CommentDisplayPart[]} parts
 */
function withPlainHeadings(parts) {
  let line = ''
  return parts.map((part) => {
    const isInHeading = part.kind === 'code' && /^#{1,6} /.test(line)
    const text = isInHeading ? part.text.replace(/^`+|`+$/g, '') : part.text
    line = (line + text).split('\n').at(-1) ?? ''
    return isInHeading ? { kind: /** @type {const} */ ('text'), text } : part
  })
}
