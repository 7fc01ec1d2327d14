import { spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { needs } from '../support/run/needs'
import { runFolder } from '../support/run/run-folder'

const { it, describe } = needs('unix')

/** Stands in for Go, which no spec may need. Its latest Serf is 0.11.0, and it has no 0.99.0. */
const GO = `case "$1 $2" in
  'install '*@v0.99.0) echo 'go: 404 Not Found' >&2; exit 1 ;;
  'install '*) printf '#!/bin/sh\\necho %s' "\${2#*@}" >"$GOBIN/serf"; chmod +x "$GOBIN/serf" ;;
  'list -m') [ "$3" = -versions ] && echo github.com/hashicorp/serf v0.10.1 v0.11.0 ;;
  'version -m') printf '\\tmod\\tgithub.com/hashicorp/serf\\t%s\\th1:\\n' "$("$3" | sed s/latest/v0.11.0/)" ;;
  *) echo go version go1.25.0 linux/amd64 ;;
esac`

const failingGo = (message: string): string => `[ "$1" = version ] || { echo "${message}" >&2; exit 1; }`

/** Prints which Serf the demo or the specs would get, by its variable and by the PATH, and whether they would skip. */
const NPM = 'echo "$3 with $("$SERF_BIN") $(serf)$AGENTS$MISSING_PROGRAMS"; echo "$SERF_BIN" >&2'

/** Runs a copy of the script on a machine that has another Serf, with these programs in place of the real ones. */
function trySerf(args: string[], programs: Record<string, string>) {
  const folder = mkdtempSync(join(runFolder(), 'try-serf-'))
  const bin = join(folder, 'scripts')
  mkdirSync(bin)
  copyFileSync(join(__dirname, '../../scripts/try-serf'), join(bin, 'try-serf'))
  for (const [name, script] of Object.entries({ npm: NPM, serf: 'echo other', setup: '', ...programs }))
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  for (const name of ['awk', 'chmod', 'dirname', 'grep', 'mktemp', 'rm', 'sed'])
    symlinkSync(existsSync(`/bin/${name}`) ? `/bin/${name}` : `/usr/bin/${name}`, join(bin, name))
  const env = { PATH: bin, SERF_BIN: join(bin, 'serf'), AGENTS: 'test', MISSING_PROGRAMS: 'serf' }
  return spawnSync(join(bin, 'try-serf'), args, { env, encoding: 'utf8' })
}

describe('scripts/try-serf', () => {
  it.each([
    [[], 'latest', 'v0.11.0'],
    [['0.10.1'], 'v0.10.1', 'v0.10.1'],
    [['v0.10.1'], 'v0.10.1', 'v0.10.1'],
  ])('with %j runs the demo and the specs on only that version, and removes it', (args, asked, real) => {
    const { status, stdout, stderr } = trySerf(args, { go: GO })
    expect(stdout.split('\n').slice(1, 4)).toEqual([
      `try-serf: using Serf ${real}`,
      `demo with ${asked} ${asked}`,
      `spec with ${asked} ${asked}`,
    ])
    expect(status).toBe(0)
    const [installed = ''] = stderr.split('\n')
    expect([installed.endsWith('/serf'), existsSync(installed)]).toEqual([true, false])
  })

  // The messages are those of Go 1.25 and 1.19.
  it.each<[string, string[], Record<string, string>]>([
    ['Go is not installed', [], {}],
    ['Go is too old', [], { go: failingGo('go: serf@v0.11.0 requires go >= 1.26.0 (running go 1.25.10)') }],
    ['Go is too old', [], { go: failingGo("go.mod:3: invalid go version '1.26.0': must match format 1.23") }],
    ['Go could not install', [], { go: failingGo('go: module lookup disabled by GOPROXY=off') }],
    ['no version v0.99.0. Its versions are: v0.10.1 v0.11.0', ['0.99.0'], { go: GO }],
    ['cannot be started', [], { go: 'exit 0' }],
    ['not found: haproxy', [], { go: GO, setup: 'echo not found: haproxy >&2; exit 1' }],
    ['usage', ['0.10.1', '0.11.0'], { go: GO }],
  ])('fails before it runs anything, and says: %s', (message, args, programs) => {
    const { status, stdout, stderr } = trySerf(args, programs)
    expect(stderr).toContain(message)
    expect([status, stdout.includes(' with ')]).toEqual([1, false])
  })

  it.each(['demo', 'spec'])('fails if npm run %s does', (script) => {
    const { status, stderr } = trySerf([], { go: GO, npm: `[ "$3" != ${script} ]` })
    expect([status, stderr]).toEqual([1, expect.stringContaining('failed with Serf v0.11.0')])
  })
})
