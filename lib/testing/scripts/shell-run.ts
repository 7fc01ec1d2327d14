/** Far more than the 8 KiB that an agent keeps, but a script that prints without an end cannot fill the memory. */
const MAX_OUTPUT_BYTES = 1024 * 1024

export interface ShellRun {
  command: string
  stdin: Buffer
  env: NodeJS.ProcessEnv
  cwd: string
  timeout: number
}

export interface ShellOutcome {
  output: Buffer
  /** `undefined` if the command was killed before it had ended. */
  exitStatus: number | undefined
  timedOut: boolean
}

/** Collects the end of a script's output. Returns a function that gives what has arrived so far. */
export function collectOutput(stream: NodeJS.ReadableStream): () => Buffer {
  let output = Buffer.alloc(0)
  stream.on('data', (chunk: Buffer) => (output = Buffer.concat([output, chunk]).subarray(-MAX_OUTPUT_BYTES)))
  return () => output
}
