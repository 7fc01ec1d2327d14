/** Prints the error on one line, and lets the program end with status 1. */
export function printError(error: unknown): void {
  console.error(error instanceof Error ? error.message : String(error))
  process.exitCode = 1
}

// A wrong argument needs no stack trace.
process.once('uncaughtException', (error) => {
  printError(error)
  process.exit()
})
