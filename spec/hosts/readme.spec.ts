import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, SPEC_TIMEOUT } from '../support/hosts/eventually'
import type { Host } from '../support/hosts/host'
import { Network } from '../support/hosts/network'
import { needs } from '../support/run/needs'

const { it } = needs('linux')

jest.setTimeout(SPEC_TIMEOUT)

const readme = readFileSync(join(__dirname, '../../README.md'), 'utf8')
const blocks = (language: string): string[] =>
  Array.from(
    readme.matchAll(new RegExp(`^\`\`\`${language}\\b.*\\n([^]*?)^\`\`\`$`, 'gm')),
    ([, code = '']) => code,
  )

const [firstAgent = '', secondAgent = '', event = ''] = blocks('sh').filter((code) =>
  code.startsWith('serf '),
)
const [followOutput, queryOutput] = blocks('console')

/** Runs a line in the shell, as a reader does. */
const typeInto = (host: Host, line: string) =>
  host.run(['sh', '-c', `exec ${line.replace(/^serf/, '"$SERF"')}`], {
    SERF: process.env['SERF_BIN'] ?? 'serf',
  })

/** Saves each program under the name in its first line, and starts the first agent. */
async function begin(host: Host) {
  for (const code of blocks('js')) host.write(/^\/\/ (\S+)\n/.exec(code)?.[1] ?? '', code)
  const agent = typeInto(host, firstAgent)
  await agent.printed('Serf agent running')
  return agent
}

it('the README starts its agents with lines that also work in cmd', () => {
  for (const line of [firstAgent, secondAgent]) expect(line).toMatch(/^serf agent [^'\\\n]+\n$/)
})

it.concurrent('the README prints what it shows, from top to bottom', async () => {
  await using network = await Network.start(1)
  const host = network.host(1)
  const first = await begin(host)
  const follow = typeInto(host, 'node follow.mjs')
  await follow.printed('web-1 alive')

  const second = typeInto(host, secondAgent)
  await follow.printed('web-2 alive')
  // On a busy machine, the script can miss the query's deadline.
  await eventually(async () => {
    const query = typeInto(host, 'node query.mjs')
    await query.succeeded()
    expect(query.stdout).toBe(queryOutput)
  })
  second.signal('SIGINT')
  await follow.printed('web-2 left\n')

  const versions = typeInto(host, 'node versions.mjs')
  // versions.mjs does not say when it has connected.
  await eventually(async () => {
    await typeInto(host, event).succeeded()
    expect(versions.lines).not.toEqual([])
  })
  await typeInto(host, event).succeeded()
  await typeInto(host, event.replace('v1', 'v2')).succeeded()
  await versions.printed('v2\n')
  expect(versions.lines).toEqual(['now on v1', 'now on v2'])
  expect(readme).toContain('`now on v1`')

  expect(follow.stdout.replace('web-2 leaving\n', '')).toBe(followOutput)
  expect([follow.stderr, versions.stderr, first.status]).toEqual(['', '', undefined])
})
