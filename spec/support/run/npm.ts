import spawn from 'cross-spawn'

/** Runs npm, which Node cannot start by its name on Windows. Throws its output if it fails. */
export function npm(
  args: readonly string[],
  cwd: string,
  variables: Record<string, string> = {},
): { stdout: string; stderr: string } {
  const env = { ...process.env, ...variables }
  const { status, error, stdout, stderr } = spawn.sync('npm', args, { cwd, env, encoding: 'utf8' })
  if (status !== 0) throw error ?? new Error(`npm ${args.join(' ')} has failed:\n${stdout}${stderr}`)
  return { stdout, stderr }
}
