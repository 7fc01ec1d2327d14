import { runToEnd } from './run-to-end'

/** Runs npm, which Node cannot start by its name on Windows. Throws its output if it fails. */
export function npm(
  args: readonly string[],
  cwd: string,
  variables: Record<string, string> = {},
): { stdout: string; stderr: string } {
  const env = { ...process.env, ...variables }
  const { status, stdout, stderr } = runToEnd('npm', args, { cwd, env })
  if (status !== 0) throw new Error(`npm ${args.join(' ')} has failed:\n${stdout}${stderr}`)
  return { stdout, stderr }
}
