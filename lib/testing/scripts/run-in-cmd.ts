import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { realTimeout } from '../real-timeout'
import { collectOutput, type ShellOutcome, type ShellRun } from './shell-run'

/**
 * Runs a command as an agent does on Windows: with `cmd /C`, and one pipe for both stdout and stderr. Like an agent, it
 * also waits for background processes that keep the output open. Kills the command and its descendants after `timeout`
 * ms. Source: serf 0.10.1, cmd/serf/command/agent/invoke.go.
 */
export async function runInCmd({ command, stdin, env, cwd, timeout }: ShellRun): Promise<ShellOutcome> {
  const { reader, writer } = await openPipe()
  const output = collectOutput(reader)
  const closed = new Promise((resolve) => reader.once('close', resolve))
  let cmd: ChildProcess
  try {
    const options = { env: withoutCaseDuplicates(env), cwd }
    // Without `shell` and `windowsVerbatimArguments`, Node quotes the command as Go does.
    cmd = spawn(systemProgram('cmd.exe'), ['/C', command], { ...options, stdio: ['pipe', writer, writer] })
  } finally {
    closeSync(writer)
  }
  await once(cmd, 'spawn')
  cmd.stdin?.on('error', () => undefined) // A script does not have to read its stdin.
  cmd.stdin?.end(stdin)

  const ended = Promise.all([once(cmd, 'exit'), closed])
  const timedOut = await exceeds(timeout, ended)
  const exitStatus = cmd.exitCode ?? undefined
  if (timedOut) {
    // Once `cmd` has ended, its pid may belong to another process.
    if (exitStatus === undefined) await killTree(cmd)
    reader.destroy()
    await ended
  }
  return { output: output(), exitStatus, timedOut }
}

/** Node would make two pipes, which loses the order of the output. `2>&1` would change how `cmd` reads the command. */
async function openPipe(): Promise<{ reader: Socket; writer: number }> {
  const path = `\\\\.\\pipe\\serfx-${randomUUID()}`
  // Without `exclusive`, a worker of node:cluster would ask its primary to listen.
  const server = createServer().listen({ path, exclusive: true })
  try {
    await once(server, 'listening')
    const writer = openSync(path, 'r+')
    const [reader] = (await once(server, 'connection')) as [Socket]
    reader.on('error', () => undefined) // `close` follows.
    return { reader, writer }
  } finally {
    server.close()
  }
}

/** On Windows, `Path` and `PATH` are one variable. The last one must win, but Node takes the first in the alphabet. */
function withoutCaseDuplicates(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const entries = new Map(Object.entries(env).map((entry) => [entry[0].toUpperCase(), entry]))
  return Object.fromEntries(entries.values())
}

function exceeds(timeout: number, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const cancel = realTimeout(timeout, () => resolve(true))
    void work.then(() => resolve(false), reject).finally(cancel)
  })
}

/** Windows cannot kill a process group. `taskkill` misses a process whose parent has ended. */
async function killTree(cmd: ChildProcess): Promise<void> {
  const taskkill = spawn(systemProgram('taskkill.exe'), ['/T', '/F', '/PID', String(cmd.pid)], {
    stdio: 'ignore',
  })
  await once(taskkill, 'exit').catch(() => undefined)
  cmd.kill() // In case `taskkill` has failed.
}

/** A full path, because a bare name would be looked up in the script's PATH. */
const systemProgram = (name: string): string =>
  join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', name)
