import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pages } from '../run/snippets'
import type { Child, Environment } from './child'
import type { Host } from './host'

const root = join(__dirname, '../../..')

/** For each piece of the manual that a spec runs, a text that only this piece contains, on whichever page it is. */
const MARKS = {
  'follow.mjs': '// follow.mjs',
  'answer.mjs': '// answer.mjs',
  'ask.mjs': '// ask.mjs',
  'poll.mjs': '// poll.mjs',
  'upcase.mjs': '#!/usr/bin/env node\n// upcase.mjs',
  'job-folder.sh': 'sudo install -d',
  'backup.mjs': '// backup.mjs',
  'install.mjs': '// install.mjs',
  'background-steps.sh': './copy one &',
  'peers.mjs': '// peers.mjs',
  'pausable.mjs': '// pausable.mjs',
  'host-names.mjs': 'http://api.role.serf:8080/',
  'log.mjs': '// log.mjs',
  'disk.mjs': '// disk.mjs',
  'purge-pages.mjs': '// purge-pages.mjs',
  'migrate.mjs': '// migrate.mjs',
  'gaps.mjs': '// gaps.mjs',
  'iterate.mjs': 'function iterate(',
  'drain.mjs': '.subscribe(() => process.channel',
  'serf.js': '// serf.js',
  'members.html': 'new EventSource(',
  'express.mjs': "from 'express'",
  'fastify.mjs': "from 'fastify'",
  'serf.ts': '// serf.ts',
  'route.ts': '// app/members/route.ts',
  'progress.mjs': '.queryProgress(',
  'graceful-shutdown.mjs': '// graceful-shutdown.mjs',
  'worker.mjs': '// worker.mjs',
  'wait-for-members.mjs': '// wait-for-members.mjs',
  'retry-join.mjs': '// retry-join.mjs',
  'retry-if-not-sent.mjs': 'const ifNotSent =',
  'prometheus-targets.mjs': '// prometheus-targets.mjs',
  'failed.mjs': '// failed.mjs',
  'alert.mjs': 'has been down for a minute',
  'metrics.mjs': 'serf_gaps_total{',
  'nginx.mjs': '/etc/nginx/web.conf',
  'owner.mjs': "'daily mail'",
  'every-node.mjs': '// every-node.mjs',
  'check-backups.sh': 'every-node.mjs check',
  'rolling-restart.mjs': '// rolling-restart.mjs',
  'answer-once.mjs': '// answer-once.mjs',
  'ask-with-an-id.mjs': '// ask-with-an-id.mjs',
  'announce.mjs': '// announce.mjs',
  'rotate-key.mjs': '// rotate-key.mjs',
  'remove-old-keys.sh': 'serf keys -remove=',
  'through-tls.mjs': '// through-tls.mjs',
  'restart-handler.json': '"query:restart=',
  'web-servers.mjs': '// web-servers.mjs',
  'web-servers.json': '/web-servers.mjs"',
  'start.sh': '# start.sh',
  'restart.spec.ts': 'agent.restart({ alone: true })',
  'test-agent.test.mjs': "test('asks every node'",
  'without-an-agent.test.ts': "jest.spyOn(client, 'members')",
  'serf.mjs': '// serf.mjs',
  'serf.json': '"node_name": "web-1",',
  'serf.yaml': '# serf.yaml',
  'startup-probe.yaml': 'startupProbe:',
}

/** The code block of the README or the manual with this name. */
export function fromManual(name: keyof typeof MARKS): string {
  const found = pages(root)
    .flatMap((page) => [...readFileSync(join(root, page), 'utf8').matchAll(/^```.*\n([\s\S]*?)^```$/gm)])
    .map(([, code = '']) => code)
    .filter((code) => code.includes(MARKS[name]))
  const [code] = found
  if (code === undefined || found.length > 1)
    throw new Error(
      `${name}: ${found.length} code blocks contain ${MARKS[name]}. Correct the mark in ${__filename}`,
    )
  return code
}

/**
 * Searches a page in docs/, and returns the pattern's first group. Line breaks count as spaces. Throws if the page no
 * longer has that text.
 */
export function fromPage(page: string, pattern: RegExp): string {
  const text = readFileSync(join(root, 'docs', page), 'utf8').replace(/\s+/g, ' ')
  const [, found] = pattern.exec(text) ?? []
  if (found === undefined) throw new Error(`${page} has no text that matches ${String(pattern)}`)
  return found
}

/** Saves a program of the manual on a host, and starts it with these arguments. */
export function runFromManual(
  host: Host,
  name: keyof typeof MARKS,
  args: readonly string[],
  { env = {}, edit = (code) => code }: { env?: Environment; edit?: (code: string) => string } = {},
): Child {
  return host.run([process.execPath, host.write(name, edit(fromManual(name))), ...args], env)
}

/** Moves the absolute paths in a text of the manual into the folder of a host. */
export const withPathsOf = ({ folder }: Host, text: string): string =>
  text.replace(/\/(?:etc|opt|var)\//g, (path) => folder + path)

/** Replaces a piece of a program, such as a long timeout. Throws if the program no longer has that piece. */
export function replaced(code: string, piece: string, replacement: string): string {
  if (!code.includes(piece)) throw new Error(`this program does not contain ${piece}:\n${code}`)
  return code.replace(piece, () => replacement)
}

/** Takes the pause after each node out of rolling-restart.mjs. */
export const withoutPause = (code: string): string => replaced(code, 'pause = 15_000', 'pause = 0')

/** graceful-shutdown.mjs with a pause that lasts until the spec writes the file `go`. */
export function gracefulShutdownUntilGo(): string {
  const pause = "timer(0, 50).pipe(first(() => existsSync('go')))"
  return `
    import { existsSync } from 'node:fs'
    import { first } from 'rxjs'
    ${replaced(fromManual('graceful-shutdown.mjs'), 'timer(10_000)', pause)}`
}

/** Pastes programs into one file, as a reader would: with each import once, and only the first client. */
export function pastedTogether(first: string, ...others: string[]): string {
  const code = [first, ...others.map((other) => other.replace(/^const client = .*\n/m, ''))].join('\n')
  const pattern = /^import \{ (.*) \} from (.*)\n/gm
  const imports = [...code.matchAll(pattern)].flatMap(([, names = '', module = '']) =>
    names.split(', ').map((name) => `import { ${name} } from ${module}\n`),
  )
  return [...new Set(imports), code.replace(pattern, '')].join('')
}
