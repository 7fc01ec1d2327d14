import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const read = (file: string) => readFileSync(join(__dirname, '../..', file), 'utf8')

/** The lines of a page's shell blocks, and the code in its text and tables that begins with `npm`. */
function commandsOf(page: string): string[] {
  const text = read(page)
  const blocks = Array.from(text.matchAll(/^ *```(?:sh|bash)\n([\s\S]*?)\n *```$/gm), ([, code = '']) => code)
  return [...blocks.flatMap((code) => code.split('\n')), ...(text.match(/(?<=`)npm [^`]+/g) ?? [])]
}

/** Whether a command installs this package from npm, by its name or as an alias of a scoped package. */
const installsFromNpm = (command: string, name = 'serfx'): boolean =>
  new RegExp(`^npm install ${name}(@npm:@[\\w.-]+/${name})? rxjs$`).test(command)

// An interactive zsh and cmd pass a comment on as arguments, and cmd does not expand `*`.
test.each(['README.md', 'CONTRIBUTING.md', 'examples/dashboard/README.md'])(
  'no command in %s has a comment or a wildcard',
  (page) => {
    const commands = commandsOf(page)
    expect(commands).not.toEqual([])
    expect(commands.filter((command) => /[#*]/.test(command))).toEqual([])
  },
)

test.each([
  ['README.md', 'package.json'],
  ['examples/dashboard/README.md', 'examples/dashboard/package.json'],
])('%s installs the file that npm packs from %s, by its name', (page, manifest) => {
  const { name, version } = JSON.parse(read(manifest)) as { name: string; version: string }
  const commands = commandsOf(page)
  const files = commands.join('\n').match(/[^\s/]+\.tgz/g) ?? []
  // Once the package is on npm, the page needs no packed file.
  const isFromNpm = files.length === 0 && commands.some((command) => installsFromNpm(command, name))
  expect(files).toEqual(isFromNpm ? [] : [`${name}-${version}.tgz`])
  expect(commands.join('\n')).not.toContain('$') // cmd has no `$(…)` and no `$file`.
})

// With `ignore-scripts` in a user's .npmrc, a plain `npm pack` succeeds, but packs no code.
test.each(['README.md', 'CONTRIBUTING.md', 'docs/install.md', 'examples/dashboard/README.md'])(
  '%s turns scripts on for each npm pack, and for no other command',
  (page) => {
    const commands = commandsOf(page).flatMap((line) => line.split('&&'))
    const packs = commands.filter((command) => command.includes('npm pack'))
    // Once the package is on npm, a page may install it from there instead.
    expect(packs.length > 0 || commands.some((command) => installsFromNpm(command))).toBe(true)
    expect(commands.filter((command) => command.includes('--ignore-scripts=false'))).toEqual(packs)
  },
)

// Otherwise these specs would fail once the pages are rewritten for npm, and stop the first release.
test('the commands that CONTRIBUTING.md gives for the README count as an installation from npm', () => {
  expect(commandsOf('CONTRIBUTING.md').filter((command) => installsFromNpm(command))).toEqual([
    'npm install serfx rxjs',
    'npm install serfx@npm:@OWNER/serfx rxjs',
  ])
})

test.each(['npm install @owner/serfx rxjs', 'npm install serfx@npm:@owner/other rxjs', 'npm install serfx'])(
  '%s does not count as an installation from npm',
  (command) => expect(installsFromNpm(command)).toBe(false),
)
