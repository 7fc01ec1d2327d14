import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { TestAgent } from 'serfx/testing'
import type { SerfAgent } from '../agents/serf-agent'
import { until } from '../time/until'
import { packedFolder } from './packed'
import { withoutSerf } from './processes'
import { snippets } from './snippets'

const root = join(__dirname, '../../..')
/** The working directory of the programs. Each spec file has its own. */
export const folder = mkdtempSync(join(packedFolder(), 'manual-'))

/** Saves the program of the manual that has this name in a comment. */
export function save(name: string, edit = (code: string) => code): string {
  const program = snippets(root).find(({ code }) => code.includes(`// ${name}\n`))
  if (!program) throw new Error(`the manual has no program ${name}`)
  writeFileSync(join(folder, name), edit(program.code), { mode: 0o755 })
  return name
}

/** Starts Node with these arguments, beside the packed package. */
export function start(agent: TestAgent | SerfAgent, ...words: string[]) {
  const env = { ...withoutSerf(process.env), SERF_RPC_ADDR: `${agent.host}:${agent.port}` }
  const child = spawn(process.execPath, words, { cwd: folder, env })
  const output = { stdout: '', stderr: '' }
  child.stdout.on('data', (text) => (output.stdout += String(text)))
  child.stderr.on('data', (text) => (output.stderr += String(text)))
  const ended = once(child, 'close').then(([status]) => ({ status: status as number | null, ...output }))
  return {
    child,
    output,
    ended,
    printed: (text: string) => until(`it prints ${text}`, () => output.stdout.includes(text)),
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL')
      await ended
    },
  }
}
